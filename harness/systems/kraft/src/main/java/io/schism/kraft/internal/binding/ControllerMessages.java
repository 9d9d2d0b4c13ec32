package io.schism.kraft.internal.binding;

import io.schism.kraft.internal.client.ControllerApi;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.jspecify.annotations.Nullable;

/** Encodes Schism's requests with Kafka's message classes, in versions that every supported release accepts. */
public final class ControllerMessages implements ControllerApi {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final byte SUBSCRIPTION = ConfigResource.Type.CLIENT_METRICS.id();
    private static final String MATCH = "match";
    private static final String NO_CLIENT = "client_id=schism-nobody";

    @Override
    public Call<Boolean> hasMetadata() {
        var request =
                new ApiVersionsRequestData().setClientSoftwareName("schism").setClientSoftwareVersion("1");
        return call(request, 3, ApiVersionsResponseData::new, response -> {
            check(response.errorCode(), null);
            return response.finalizedFeaturesEpoch() >= 0;
        });
    }

    @Override
    public Call<Boolean> knowsLeader() {
        var request = new DescribeClusterRequestData().setEndpointType(EndpointType.CONTROLLER.id());
        return call(request, 1, DescribeClusterResponseData::new, response -> {
            check(response.errorCode(), response.errorMessage());
            return response.controllerId() >= 0;
        });
    }

    @Override
    public Call<Optional<Quorum>> ledQuorum() {
        var request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(METADATA_TOPIC)
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()))));
        return call(request, 2, DescribeQuorumResponseData::new, response -> {
            check(response.errorCode(), response.errorMessage());
            var log = response.topics().get(0).partitions().get(0);
            if (log.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) {
                return Optional.empty();
            }
            check(log.errorCode(), log.errorMessage());
            return Optional.of(new Quorum(log.leaderEpoch(), log.currentVoters().size()));
        });
    }

    @Override
    public Call<Boolean> createSubscription(String name) {
        var resource = new AlterConfigsResource().setResourceType(SUBSCRIPTION).setResourceName(name);
        add(
                resource.configs(),
                new AlterableConfig()
                        .setName(MATCH)
                        .setValue(NO_CLIENT)
                        .setConfigOperation(AlterConfigOp.OpType.SET.id()));
        var request = new IncrementalAlterConfigsRequestData();
        add(request.resources(), resource);
        return call(request, 1, IncrementalAlterConfigsResponseData::new, response -> {
            var result = response.responses().get(0);
            check(result.errorCode(), result.errorMessage());
            return true;
        });
    }

    @Override
    public Call<Set<String>> findSubscriptions(Collection<String> names) {
        var request = new DescribeConfigsRequestData()
                .setResources(names.stream()
                        .map(name -> new DescribeConfigsResource()
                                .setResourceType(SUBSCRIPTION)
                                .setResourceName(name)
                                .setConfigurationKeys(List.of(MATCH)))
                        .toList());
        return call(request, 4, DescribeConfigsResponseData::new, response -> {
            Set<String> found = new HashSet<>();
            for (var result : response.results()) {
                if (result.errorCode() != Errors.RESOURCE_NOT_FOUND.code()) {
                    check(result.errorCode(), result.errorMessage());
                }
                if (result.configs().stream().anyMatch(config -> NO_CLIENT.equals(config.value()))) {
                    found.add(result.resourceName());
                }
            }
            return found;
        });
    }

    /** Links against {@link Collection}, because the superclasses of the messages' collections have moved. */
    private static <T> void add(Collection<T> collection, T element) {
        collection.add(element);
    }

    private static void check(short code, @Nullable String message) {
        if (code != Errors.NONE.code()) {
            throw new ErrorResponse(Errors.forCode(code).name(), Objects.requireNonNullElse(message, ""));
        }
    }

    private static <R, T> Call<T> call(
            ApiMessage request, int number, BiFunction<ByteBufferAccessor, Short, R> reader, Function<R, T> result) {
        short version = (short) number;
        ApiMessageType type = ApiMessageType.fromApiKey(request.apiKey());
        short headerVersion = type.requestHeaderVersion(version);
        var header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId("schism");
        var sizes = new ObjectSerializationCache();
        ByteBuffer bytes = ByteBuffer.allocate(header.size(sizes, headerVersion) + request.size(sizes, version));
        header.write(new ByteBufferAccessor(bytes), sizes, headerVersion);
        request.write(new ByteBufferAccessor(bytes), sizes, version);
        return new Call<>(bytes.flip(), response -> {
            var in = new ByteBufferAccessor(response);
            new ResponseHeaderData().read(in, type.responseHeaderVersion(version));
            return result.apply(reader.apply(in, version));
        });
    }
}
