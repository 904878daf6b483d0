import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;

/** Measures the median TCP round trip on 127.0.0.1, to verify the emulated network delay. */
final class Ping {
  private static final int SAMPLES = 201;

  static Map<String, Double> run() throws IOException {
    InetAddress host = InetAddress.getByName("127.0.0.1");
    long[] nanos = new long[SAMPLES];
    try (var listener = new ServerSocket(0, 1, host);
        var client = new Socket()) {
      client.connect(listener.getLocalSocketAddress(), 5000);
      try (var server = listener.accept()) {
        for (int i = 0; i < SAMPLES; i++) {
          long start = System.nanoTime();
          client.getOutputStream().write(1);
          server.getOutputStream().write(server.getInputStream().read());
          client.getInputStream().read();
          nanos[i] = System.nanoTime() - start;
        }
      }
    }
    Arrays.sort(nanos);
    return Map.of("p50Ms", nanos[SAMPLES / 2] / 1e6);
  }
}
