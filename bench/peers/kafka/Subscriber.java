import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A connection that long-polls partition 0 of a topic, as a consumer does. A thousand instances of
 * KafkaConsumer would need a thread each, and the benchmark would measure the client.
 */
final class Subscriber {
  private static final short VERSION = 12;
  private static final int BYTES_MAX = 1 << 20;

  final SocketChannel channel;
  /** The next offset to fetch. */
  long offset;

  private final String topic;
  private final ByteBuffer size = ByteBuffer.allocate(4);
  private ByteBuffer body;
  private int correlationId;
  private int sessionId;
  private int sessionEpoch;
  /** The fetch offset that the broker's session holds. */
  private long sessionOffset = -1;

  Subscriber(SocketChannel channel, String topic, long offset, boolean wantsSession) {
    this.sessionEpoch = wantsSession ? FetchMetadata.INITIAL_EPOCH : FetchMetadata.FINAL_EPOCH;
    this.channel = channel;
    this.topic = topic;
    this.offset = offset;
  }

  boolean hasSession() {
    return sessionId != FetchMetadata.INVALID_SESSION_ID;
  }

  void fetch(int maxWaitMs) throws IOException {
    var partition =
        new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(BYTES_MAX);
    var wanted = new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition));
    var data =
        new FetchRequestData()
            .setMaxWaitMs(maxWaitMs)
            .setMinBytes(1)
            .setMaxBytes(BYTES_MAX)
            .setSessionId(sessionId)
            .setSessionEpoch(sessionEpoch)
            .setTopics(hasSession() && offset == sessionOffset ? List.of() : List.of(wanted));
    sessionOffset = offset;
    var header = new RequestHeader(ApiKeys.FETCH, VERSION, "subscriber", correlationId++);
    ByteBuffer request = new FetchRequest(data, VERSION).serializeWithHeader(header);
    ByteBuffer frame = ByteBuffer.allocate(4 + request.remaining());
    frame.putInt(request.remaining()).put(request).flip();
    while (frame.hasRemaining()) channel.write(frame);
  }

  /** Returns true and advances the offset once a whole response has arrived. */
  boolean read() throws IOException {
    if (body == null) {
      if (!fill(size)) return false;
      body = ByteBuffer.allocate(size.getInt(0));
      size.clear();
    }
    if (!fill(body)) return false;
    ResponseHeader.parse(body.flip(), ApiKeys.FETCH.responseHeaderVersion(VERSION));
    var response = new FetchResponseData(new ByteBufferAccessor(body), VERSION);
    body = null;
    Errors.forCode(response.errorCode()).maybeThrow();
    sessionId = response.sessionId();
    if (hasSession()) sessionEpoch++;
    for (var fetched : response.responses()) {
      var partition = fetched.partitions().get(0);
      Errors.forCode(partition.errorCode()).maybeThrow();
      for (var batch : FetchResponse.recordsOrFail(partition).batches()) {
        batch.ensureValid();
        offset = batch.nextOffset();
      }
    }
    return true;
  }

  /** Asks the broker to free the session's cache slot, which would outlive the connection. */
  void closeSession() throws IOException {
    sessionEpoch = FetchMetadata.FINAL_EPOCH;
    fetch(0);
  }

  private boolean fill(ByteBuffer buffer) throws IOException {
    if (channel.read(buffer) < 0) throw new EOFException("The broker closed a connection.");
    return !buffer.hasRemaining();
  }
}
