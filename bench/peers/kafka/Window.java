import java.util.Map;

/** The measurement window of a load. It opens after a ramp-up whose results are discarded. */
final class Window {
  /**
   * How long before the window opens `start` is printed. The benchmark harness reads /proc when it
   * sees `start`, and must finish before the window opens.
   */
  private static final long NOTICE_NANOS = 100_000_000L;

  final long startNanos;
  final long endNanos;
  private boolean isAnnounced;

  Window(Command command) {
    startNanos = System.nanoTime() + command.number("rampMs") * 1_000_000L;
    endNanos = startNanos + command.number("measureMs") * 1_000_000L;
  }

  /**
   * Returns true until the window ends. The thread that runs the command must call this regularly,
   * because it also prints `start` shortly before the window opens.
   */
  boolean isRunning(long nanos) {
    if (!isAnnounced && nanos >= startNanos - NOTICE_NANOS) {
      isAnnounced = true;
      System.out.println("start");
    }
    return nanos < endNanos;
  }

  boolean contains(long nanos) {
    return nanos >= startNanos && nanos < endNanos;
  }

  void end() {
    System.out.println("end");
  }

  Map<String, Double> throughput(long records, int recordBytes, long stoppedNanos) {
    if (records == 0) throw new IllegalStateException("No record completed in the window.");
    double perSecond = records * 1e9 / (Math.min(stoppedNanos, endNanos) - startNanos);
    return Map.of(
        "recordsPerSecond", perSecond, "megabytesPerSecond", perSecond * recordBytes / 1e6);
  }
}
