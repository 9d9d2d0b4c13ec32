package io.schism.kraft.internal.client;

import io.schism.base.spi.thread.DaemonThread;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Speaks a controller's protocol on the loopback interface. It applies every change, whatever it responds. */
final class FakeController implements AutoCloseable {
    final Set<String> subscriptions = ConcurrentHashMap.newKeySet();
    volatile boolean loaded = true;
    volatile int leader = 0;
    volatile boolean leads = true;
    volatile Errors changeError = Errors.NONE;
    volatile boolean hangsUpAfterChange;

    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private volatile String match = "";

    FakeController() throws IOException {
        DaemonThread.start("fake controller", () -> {
            while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                    serve(socket);
                } catch (IOException e) {
                    // The client or the test has closed the connection.
                }
            }
        });
    }

    InetSocketAddress address() {
        return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }

    private void serve(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        var out = new DataOutputStream(socket.getOutputStream());
        while (!server.isClosed()) {
            ByteBuffer request = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            RequestHeader header = RequestHeader.parse(request);
            ApiMessage response = respond(header, new ByteBufferAccessor(request));
            if (hangsUpAfterChange && response instanceof IncrementalAlterConfigsResponseData) {
                return;
            }
            ResponseHeader first = header.toResponseHeader();
            ByteBuffer bytes =
                    RequestUtils.serialize(first.data(), first.headerVersion(), response, header.apiVersion());
            out.writeInt(bytes.remaining());
            out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
        }
    }

    private ApiMessage respond(RequestHeader header, ByteBufferAccessor body) {
        return switch (header.apiKey()) {
            case API_VERSIONS -> new ApiVersionsResponseData().setFinalizedFeaturesEpoch(loaded ? 0 : -1);
            case DESCRIBE_CLUSTER -> new DescribeClusterResponseData().setControllerId(leader);
            case DESCRIBE_QUORUM -> quorum();
            case INCREMENTAL_ALTER_CONFIGS -> change(new IncrementalAlterConfigsRequestData(body, header.apiVersion()));
            case DESCRIBE_CONFIGS -> describe(new DescribeConfigsRequestData(body, header.apiVersion()));
            default -> throw new AssertionError(header);
        };
    }

    private ApiMessage quorum() {
        var log = new DescribeQuorumResponseData.PartitionData()
                .setErrorCode((leads ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER).code());
        return new DescribeQuorumResponseData()
                .setTopics(List.of(new DescribeQuorumResponseData.TopicData().setPartitions(List.of(log))));
    }

    private ApiMessage change(IncrementalAlterConfigsRequestData request) {
        var resource = request.resources().iterator().next();
        match = resource.configs().iterator().next().value();
        subscriptions.add(resource.resourceName());
        return new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new AlterConfigsResourceResponse().setErrorCode(changeError.code())));
    }

    private ApiMessage describe(DescribeConfigsRequestData request) {
        return new DescribeConfigsResponseData()
                .setResults(request.resources().stream()
                        .map(resource -> new DescribeConfigsResult()
                                .setResourceName(resource.resourceName())
                                .setConfigs(List.of(new DescribeConfigsResourceResult()
                                        .setValue(subscriptions.contains(resource.resourceName()) ? match : ""))))
                        .toList());
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
