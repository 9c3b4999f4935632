package interlock.client;

import java.util.concurrent.ThreadFactory;

/** Threads that do not keep the caller's program running. */
final class Threads {
  private Threads() {}

  static ThreadFactory daemons(String name) {
    return Thread.ofPlatform().name(name + "-", 1).daemon().factory();
  }
}
