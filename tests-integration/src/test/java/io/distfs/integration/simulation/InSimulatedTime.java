package io.distfs.integration.simulation;

import io.distfs.server.InProcessCluster;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs each test method of a class in a {@link Simulator}. The constructor or the method may take a
 * {@link InProcessCluster} and its {@link SimulatedNetwork}. The constructor and lifecycle methods
 * run outside the simulation, so only the test method may format and start the cluster.
 *
 * <p>The tag selects a JVM with the options of {@code simulation/jvm.options}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("simulated")
@ExtendWith(SimulatedTimeExtension.class)
@interface InSimulatedTime {}
