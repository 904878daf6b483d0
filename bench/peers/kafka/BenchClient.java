import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The load generator for `npm run bench`. One JVM drives every system under test, so that the
 * client is equally warmed up for all of them.
 *
 * <p>It reads one command per line from stdin, such as `produce servers=host:port topic=t`, and
 * responds with `ok` and a JSON object, or with `error` and a message. Before it responds, a
 * command that generates load prints `start` and `end` around its measurement window. The client
 * exits when stdin closes.
 */
public final class BenchClient {
  public static void main(String[] args) throws Exception {
    var input = new BufferedReader(new InputStreamReader(System.in));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      try {
        System.out.println("ok " + toJson(run(new Command(line))));
      } catch (Exception error) {
        System.out.println("error " + error.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  private static Map<String, Double> run(Command command) throws Exception {
    return switch (command.name) {
      case "create" -> Topics.create(command);
      case "delete" -> Topics.delete(command);
      case "fill" -> ProduceLoad.fill(command);
      case "produce" -> ProduceLoad.run(command);
      case "logs" -> LogLoad.run(command);
      case "consume" -> ConsumeLoad.run(command);
      case "latency" -> LatencyLoad.run(command);
      case "subscribers" -> SubscriberLoad.run(command);
      case "paced" -> PacedLoad.run(command);
      case "in-sync" -> Replicas.waitInSync(command);
      case "balance" -> Replicas.balance(command);
      case "dump" -> Topics.dump(command);
      case "ping" -> Ping.run();
      default -> throw new IllegalArgumentException("Unknown command: " + command.name);
    };
  }

  private static String toJson(Map<String, Double> figures) {
    return figures.entrySet().stream()
        .map(figure -> "\"" + figure.getKey() + "\":" + figure.getValue())
        .collect(Collectors.joining(",", "{", "}"));
  }
}
