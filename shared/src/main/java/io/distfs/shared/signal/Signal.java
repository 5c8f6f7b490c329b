package io.distfs.shared.signal;

import io.distfs.shared.libc.LibC;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** A signal that would end the JVM. */
public enum Signal {
  HUP(1),
  INT(2);

  private static final int SIG_DFL = 0;

  private final int number;

  Signal(int number) {
    this.number = number;
  }

  /**
   * From now on the signal does this, on a thread of its own, and nothing else. Under nohup(1),
   * too: the JVM would leave a signal alone that was ignored when it started.
   *
   * <p>The JDK's class for signals is named in texts only: it is supported, and javac warns of it
   * all the same, in a way that nothing silences.
   */
  public void answer(Runnable work) {
    long _ = LibC.SIGNAL.tryCall(number, SIG_DFL);
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle run =
          MethodHandles.dropArguments(
              MethodHandles.lookup()
                  .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                  .bindTo(work),
              0,
              signal);
      Object answer = MethodHandleProxies.asInterfaceInstance(handler, run);
      Object which = signal.getConstructor(String.class).newInstance(name());
      var _ = signal.getMethod("handle", signal, handler).invoke(null, which, answer);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JDK cannot handle signals", e);
    }
  }
}
