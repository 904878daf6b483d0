import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/** Brings a cluster back to its normal state between faults. */
final class Replicas {
  private static final int BROKERS = 3;
  private static final int REQUEST_SECONDS = 3;

  /** Waits until all brokers are registered and all replicas are in sync. */
  static Map<String, Double> waitInSync(Command command) throws Exception {
    Admin admin = Topics.admin(command);
    until(
        command,
        "all replicas are in sync",
        () ->
            admin.describeCluster().nodes().get(REQUEST_SECONDS, TimeUnit.SECONDS).size() == BROKERS
                && partitions(admin).stream().allMatch(p -> p.isr().size() == BROKERS));
    return Map.of();
  }

  /** Moves every leader to its preferred replica, and returns the id of the active controller. */
  static Map<String, Double> balance(Command command) throws Exception {
    Admin admin = Topics.admin(command);
    until(
        command,
        "the preferred replicas lead",
        () -> {
          if (partitions(admin).stream().allMatch(p -> p.replicas().get(0).equals(p.leader()))) {
            return true;
          }
          admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
          return false;
        });
    return Map.of("controller", (double) admin.describeMetadataQuorum().quorumInfo().get().leaderId());
  }

  private static List<TopicPartitionInfo> partitions(Admin admin) throws Exception {
    var all = new ListTopicsOptions().listInternal(true);
    var names = admin.listTopics(all).names().get(REQUEST_SECONDS, TimeUnit.SECONDS);
    var topics = admin.describeTopics(names).allTopicNames().get(REQUEST_SECONDS, TimeUnit.SECONDS);
    return topics.values().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  private static void until(Command command, String what, Callable<Boolean> test) throws Exception {
    long deadline = System.nanoTime() + command.number("timeoutMs") * 1_000_000L;
    Exception last = null;
    while (System.nanoTime() < deadline) {
      try {
        if (test.call()) return;
      } catch (ExecutionException | TimeoutException error) {
        last = error;
      }
      Thread.sleep(250);
    }
    throw new TimeoutException("Timed out waiting until " + what + ". Last error: " + last);
  }
}
