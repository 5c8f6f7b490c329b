package io.distfs.integration.coherence;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;

/** Looks for a {@link LeaseBug} in the classes it runs with. Arguments: the bug, a folder. */
final class LeaseBugMain {
  static final String FOUND = "an old value was seen";

  /** Some scenes have half a second, which a busy machine may miss. */
  private static final int TRIES_MAX = 20;

  private LeaseBugMain() {}

  public static void main(String[] arguments) throws ReflectiveOperationException {
    Scene scene = LeaseBug.valueOf(arguments[0]).scene;
    for (int i = 1; i <= TRIES_MAX; i++) {
      List<?> old =
          scene == null ? oldInTheModel() : scene.play(Path.of(arguments[1], "data" + i)).old();
      if (!old.isEmpty()) {
        System.out.println(FOUND + " in try " + i + ": " + old.getFirst());
        break;
      }
    }
    System.exit(0);
  }

  private static List<String> oldInTheModel() throws ReflectiveOperationException {
    Class<?> test = Class.forName("io.distfs.server.lease.LeaseModelTest");
    Constructor<?> constructor = test.getDeclaredConstructor();
    Method claim = test.getDeclaredMethod("noCallSeesWhatWasNotSoWhileItRan");
    constructor.setAccessible(true);
    claim.setAccessible(true);
    try {
      claim.invoke(constructor.newInstance());
      return List.of();
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof AssertionError wrong) {
        return List.of(wrong.toString());
      }
      throw e;
    }
  }
}
