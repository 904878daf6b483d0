/*
 * The Apache Kafka Java client for `npm run suite -- interop`. It reads requests from stdin and
 * writes responses to stdout, one JSON object per line. test/suites/interop/client.ts documents each
 * request. Run it as a single source file: java -cp JARS Interop.java
 */
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class Interop {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PATIENCE_MS = 30_000;
    private static final int LARGE_BYTES = 1024;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private interface Operation {
        Object run(JsonNode args) throws Exception;
    }

    private final String bootstrap;
    private final Admin admin;
    private final Map<String, KafkaProducer<byte[], byte[]>> transactional = new HashMap<>();
    private KafkaProducer<byte[], byte[]> kept;

    private Interop(String bootstrap) {
        this.bootstrap = bootstrap;
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    public static void main(String[] args) throws Exception {
        Interop interop = new Interop(args[0]);
        Map<String, Operation> operations = interop.operations();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode request = JSON.readTree(line);
            ObjectNode answer = JSON.createObjectNode();
            answer.set("id", request.get("id"));
            Operation operation = operations.get(request.get("op").asText());
            try {
                if (operation == null) answer.put("unsupported", "it has no " + request.get("op").asText());
                else answer.set("result", JSON.valueToTree(operation.run(request.get("args"))));
            } catch (Exception error) {
                // Report the root cause too. If a client cannot be constructed, only the root cause
                // says why.
                Throwable first = error;
                while (first.getCause() != null) first = first.getCause();
                answer.put("error", first == error ? error.toString() : error + ": " + first);
            }
            System.out.println(answer);
        }
        if (interop.kept != null) interop.kept.close();
        interop.admin.close();
    }

    private Map<String, Operation> operations() {
        Map<String, Operation> all = new HashMap<>();
        all.put("hello", args -> Map.of("version", clientVersion(), "writes", CODECS, "reads", CODECS));
        all.put("produce", this::produce);
        all.put("keepProducing", this::keepProducing);
        all.put("read", this::read);
        all.put("consumeGroup", this::consumeGroup);
        all.put("consumePattern", this::consumePattern);
        all.put("consumeShared", this::consumeShared);
        all.put("readFrom", this::readFrom);
        all.put("readToEnd", args -> readToEnd(args, "read_uncommitted").stream().map(ConsumerRecord::offset).toList());
        all.put("readCommitted", args -> readToEnd(args, "read_committed").stream().map(Interop::text).toList());
        all.put("beginTransaction", this::beginTransaction);
        all.put("endTransaction", this::endTransaction);
        all.put("closeProducer", this::closeProducer);
        all.put("offsets", this::offsets);
        all.put("offsetForTime", this::offsetForTime);
        all.put("committed", this::committed);
        all.put("createTopic", this::createTopic);
        all.put("describeTopic", this::describeTopic);
        all.put("describeConfigs", this::describeConfigs);
        all.put("alterConfig", this::alterConfig);
        all.put("logIn", Interop::logIn);
        all.put("listTopics", args -> admin.listTopics().names().get());
        all.put("createPartitions", args -> admin.createPartitions(
            Map.of(args.get("topic").asText(), NewPartitions.increaseTo(args.get("count").asInt()))).all().get());
        all.put("deleteTopic", args -> admin.deleteTopics(List.of(args.get("topic").asText())).all().get());
        all.put("listGroups", args -> admin.listConsumerGroups().all().get().stream()
            .map(group -> group.groupId()).toList());
        all.put("describeGroup", args -> admin.describeConsumerGroups(List.of(args.get("group").asText()))
            .all().get().values().iterator().next().groupState().toString());
        all.put("deleteGroup", args -> admin.deleteConsumerGroups(List.of(args.get("group").asText())).all().get());
        return all;
    }

    private Object produce(JsonNode args) throws Exception {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("compression.type", args.get("codec").asText());
        settings.put("linger.ms", 20);
        // The Java producer is idempotent by default.
        settings.put("enable.idempotence", args.path("idempotent").asBoolean(true));
        if (args.has("maxBytes")) settings.put("max.request.size", args.get("maxBytes").asInt());
        var bytes = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(settings, bytes, bytes)) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (String line : Files.readAllLines(Path.of(args.get("path").asText())))
                sent.add(producer.send(recordOf(args.get("topic").asText(), JSON.readTree(line))));
            producer.flush();
            for (var one : sent) one.get();
        }
        return null;
    }

    private Object keepProducing(JsonNode args) throws Exception {
        if (kept == null) {
            var bytes = new ByteArraySerializer();
            kept = new KafkaProducer<>(Map.of("bootstrap.servers", bootstrap), bytes, bytes);
        }
        for (JsonNode value : args.get("values")) {
            byte[] bytes = value.asText().getBytes(StandardCharsets.UTF_8);
            kept.send(new ProducerRecord<>(args.get("topic").asText(), 0, null, bytes)).get();
        }
        return null;
    }

    private Object beginTransaction(JsonNode args) throws Exception {
        var producer = transactional.computeIfAbsent(args.get("producer").asText(), name -> {
            var bytes = new ByteArraySerializer();
            Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap, "transactional.id", args.get("transactionalId").asText());
            var made = new KafkaProducer<>(settings, bytes, bytes);
            made.initTransactions();
            return made;
        });
        producer.beginTransaction();
        int partition = 0;
        for (JsonNode value : args.get("values")) {
            byte[] bytes = value.asText().getBytes(StandardCharsets.UTF_8);
            producer.send(new ProducerRecord<>(args.get("topic").asText(), partition++, null, bytes)).get();
        }
        if (!args.has("group")) return null;
        var at = new TopicPartition(args.get("input").asText(), 0);
        var offsets = Map.of(at, new OffsetAndMetadata(args.get("offset").asLong()));
        try (var consumer = consumer(args.get("group").asText())) {
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        }
        return null;
    }

    private Object endTransaction(JsonNode args) {
        var producer = transactional.get(args.get("producer").asText());
        if (args.get("commit").asBoolean()) producer.commitTransaction();
        else producer.abortTransaction();
        return null;
    }

    private Object closeProducer(JsonNode args) {
        transactional.remove(args.get("producer").asText()).close();
        return null;
    }

    private static ProducerRecord<byte[], byte[]> recordOf(String topic, JsonNode record) {
        List<Header> headers = new ArrayList<>();
        for (JsonNode header : record.get("h"))
            headers.add(new RecordHeader(header.get(0).asText(), decoded(header.get(1))));
        byte[] key = decoded(record.get("k"));
        return new ProducerRecord<>(topic, null, record.get("t").asLong(), key, decoded(record.get("v")), headers);
    }

    /**
     * Reads the client version from a properties file in the jar, because the class that provides
     * the version moves between Kafka releases.
     */
    private static String clientVersion() throws Exception {
        var properties = new java.util.Properties();
        try (var stream = KafkaConsumer.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            properties.load(stream);
        }
        return properties.getProperty("version");
    }

    private static byte[] decoded(JsonNode text) {
        return text.isNull() ? null : Base64.getDecoder().decode(text.asText());
    }

    private static String shown(byte[] bytes) throws Exception {
        if (bytes == null) return null;
        if (bytes.length <= LARGE_BYTES) return Base64.getEncoder().encodeToString(bytes);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes);
        return "sha256:" + bytes.length + ":" + HexFormat.of().formatHex(hash);
    }

    private static Object shown(ConsumerRecord<byte[], byte[]> record) throws Exception {
        List<List<String>> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            List<String> one = new ArrayList<>();
            one.add(header.key());
            one.add(shown(header.value()));
            headers.add(one);
        }
        Map<String, Object> all = new HashMap<>();
        all.put("o", record.offset());
        all.put("t", record.timestamp());
        all.put("k", shown(record.key()));
        all.put("v", shown(record.value()));
        all.put("h", headers);
        return all;
    }

    private KafkaConsumer<byte[], byte[]> consumer(String group) {
        return consumer(group, "read_uncommitted", "classic");
    }

    private KafkaConsumer<byte[], byte[]> consumer(String group, String isolation, String protocol) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("group.protocol", protocol);
        settings.put("isolation.level", isolation);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("group.id", group == null ? "java-" + UUID.randomUUID() : group);
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 100);
        settings.put("max.poll.records", 1000);
        var bytes = new ByteArrayDeserializer();
        return new KafkaConsumer<>(settings, bytes, bytes);
    }

    private interface Taker {
        void take(ConsumerRecord<byte[], byte[]> record) throws Exception;
    }

    private static void poll(KafkaConsumer<byte[], byte[]> consumer, int count, Taker taker) throws Exception {
        long deadline = System.currentTimeMillis() + PATIENCE_MS;
        int taken = 0;
        while (taken < count) {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
                if (taken == count) break;
                taker.take(record);
                taken += 1;
            }
            if (taken < count && System.currentTimeMillis() > deadline)
                throw new IllegalStateException(taken + " of " + count + " records came");
        }
    }

    private Object read(JsonNode args) throws Exception {
        Map<String, List<Object>> found = new HashMap<>();
        List<TopicPartition> partitions = new ArrayList<>();
        int total = 0;
        for (var topic : (Iterable<Map.Entry<String, JsonNode>>) args.get("topics")::fields) {
            found.put(topic.getKey(), new ArrayList<>());
            partitions.add(new TopicPartition(topic.getKey(), 0));
            total += topic.getValue().asInt();
        }
        try (var consumer = consumer(null)) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            poll(consumer, total, record -> found.get(record.topic()).add(shown(record)));
        }
        return found;
    }

    private Object consumeGroup(JsonNode args) throws Exception {
        return consumeSubscribed(args, consumer -> consumer.subscribe(List.of(args.get("topic").asText())));
    }

    private Object consumePattern(JsonNode args) throws Exception {
        Pattern pattern = Pattern.compile("^" + args.get("pattern").asText());
        if (!args.has("protocol")) return consumeSubscribed(args, consumer -> consumer.subscribe(pattern));
        return consumeSubscribed(args, consumer -> consumer.subscribe(new SubscriptionPattern(pattern.pattern())));
    }

    private Object consumeShared(JsonNode args) {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", bootstrap,
            "group.id", args.get("group").asText(),
            "share.acknowledgement.mode", "explicit");
        var types = Map.of(
            args.get("released").asText(), AcknowledgeType.RELEASE,
            args.get("rejected").asText(), AcknowledgeType.REJECT);
        long deadline = System.currentTimeMillis() + PATIENCE_MS;
        List<String> deliveries = new ArrayList<>();
        var bytes = new ByteArrayDeserializer();
        try (var consumer = new KafkaShareConsumer<>(settings, bytes, bytes)) {
            consumer.subscribe(List.of(args.get("topic").asText()));
            while (deliveries.size() < args.get("count").asInt()) {
                if (System.currentTimeMillis() > deadline)
                    throw new IllegalStateException(deliveries.size() + " records came");
                for (var record : consumer.poll(Duration.ofMillis(200))) {
                    deliveries.add(text(record) + " " + record.deliveryCount().orElseThrow());
                    consumer.acknowledge(record, types.getOrDefault(text(record), AcknowledgeType.ACCEPT));
                }
                for (var error : consumer.commitSync().values())
                    if (error.isPresent()) throw error.get();
            }
        }
        return deliveries;
    }

    private Object consumeSubscribed(JsonNode args, java.util.function.Consumer<KafkaConsumer<byte[], byte[]>> subscribe)
            throws Exception {
        List<String> values = new ArrayList<>();
        String protocol = args.path("protocol").asText("classic");
        try (var consumer = consumer(args.get("group").asText(), "read_uncommitted", protocol)) {
            subscribe.accept(consumer);
            poll(consumer, args.get("count").asInt(), record -> {
                values.add(text(record));
                var at = new TopicPartition(record.topic(), record.partition());
                consumer.commitSync(Map.of(at, new OffsetAndMetadata(record.offset() + 1)));
            });
        }
        return values;
    }

    private static String text(ConsumerRecord<byte[], byte[]> record) {
        return new String(record.value(), StandardCharsets.UTF_8);
    }

    private Object readFrom(JsonNode args) throws Exception {
        var at = new TopicPartition(args.get("topic").asText(), 0);
        String[] value = new String[1];
        try (var consumer = consumer(null)) {
            consumer.assign(List.of(at));
            poll(consumer, 1, record -> value[0] = text(record));
            consumer.seek(at, args.get("offset").asLong());
            poll(consumer, 1, record -> value[0] = text(record));
        }
        return value[0];
    }

    private Object offsets(JsonNode args) {
        var at = new TopicPartition(args.get("topic").asText(), 0);
        try (var consumer = consumer(null)) {
            long low = consumer.beginningOffsets(List.of(at)).get(at);
            return Map.of("low", low, "high", consumer.endOffsets(List.of(at)).get(at));
        }
    }

    private Object offsetForTime(JsonNode args) {
        var at = new TopicPartition(args.get("topic").asText(), 0);
        try (var consumer = consumer(null)) {
            var found = consumer.offsetsForTimes(Map.of(at, args.get("timestamp").asLong())).get(at);
            return found == null ? -1 : found.offset();
        }
    }

    private Object committed(JsonNode args) throws Exception {
        var offsets = admin.listConsumerGroupOffsets(args.get("group").asText())
            .partitionsToOffsetAndMetadata().get();
        String topic = args.get("topic").asText();
        return IntStream.range(0, args.get("partitions").asInt()).mapToObj(partition -> {
            var found = offsets.get(new TopicPartition(topic, partition));
            return found == null ? -1 : found.offset();
        }).toList();
    }

    private static Object logIn(JsonNode args) throws Exception {
        String mechanism = args.get("mechanism").asText();
        String secret = args.get("secret").asText();
        Map<String, Object> settings = new HashMap<>(Map.of(
            "bootstrap.servers", args.get("kafka").asText(),
            "security.protocol", "SASL_SSL",
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", args.get("caFile").asText(),
            "sasl.mechanism", mechanism));
        String module = switch (mechanism) {
            case "PLAIN" -> "plain.PlainLoginModule";
            case "OAUTHBEARER" -> "oauthbearer.OAuthBearerLoginModule";
            default -> "scram.ScramLoginModule";
        };
        String options = "";
        if (mechanism.equals("OAUTHBEARER")) {
            Path file = Files.createTempFile("flotilla-token", ".jwt");
            file.toFile().deleteOnExit();
            String url = Files.writeString(file, secret).toUri().toString();
            System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", url);
            System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.files", file.toString());
            settings.put("sasl.oauthbearer.token.endpoint.url", url);
            settings.put("sasl.login.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
        } else {
            options = " username=%s password=%s".formatted(quoted(args.get("user").asText()), quoted(secret));
        }
        settings.put("sasl.jaas.config", "org.apache.kafka.common.security." + module + " required" + options + ";");
        try (Admin admin = Admin.create(settings)) {
            return admin.listTopics().names().get();
        }
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private List<ConsumerRecord<byte[], byte[]>> readToEnd(JsonNode args, String isolation) {
        var at = List.of(new TopicPartition(args.get("topic").asText(), 0));
        long end = args.get("end").asLong();
        long deadlineMs = System.currentTimeMillis() + PATIENCE_MS;
        List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
        try (var consumer = consumer(null, isolation, "classic")) {
            consumer.assign(at);
            consumer.seekToBeginning(at);
            while (consumer.position(at.get(0)) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(found::add);
                if (System.currentTimeMillis() > deadlineMs)
                    throw new IllegalStateException("it stands at " + consumer.position(at.get(0)) + " of " + end);
            }
        }
        return found;
    }

    private Object createTopic(JsonNode args) throws Exception {
        Map<String, String> configs = new HashMap<>();
        args.get("configs").fields().forEachRemaining(one -> configs.put(one.getKey(), one.getValue().asText()));
        var topic = new NewTopic(args.get("topic").asText(), Optional.of(args.get("partitions").asInt()),
            Optional.of((short) args.get("replicas").asInt())).configs(configs);
        return admin.createTopics(List.of(topic)).all().get();
    }

    private Object describeTopic(JsonNode args) throws Exception {
        var described = admin.describeTopics(List.of(args.get("topic").asText())).allTopicNames().get();
        return described.values().iterator().next().partitions().stream().map(partition -> Map.of(
            "leader", partition.leader().id(),
            "replicas", ids(partition.replicas()),
            "isr", ids(partition.isr()))).toList();
    }

    private static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    private Object describeConfigs(JsonNode args) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, args.get("topic").asText());
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
            .filter(entry -> entry.value() != null)
            .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private Object alterConfig(JsonNode args) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, args.get("topic").asText());
        var entry = new ConfigEntry(args.get("name").asText(), args.get("value").asText());
        var set = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
    }
}
