import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.remoting.Connection;
import com.alipay.remoting.exception.RemotingException;
import com.alipay.remoting.rpc.RpcClient;
import com.alipay.sofa.jraft.rhea.cmd.store.BaseRequest;
import com.alipay.sofa.jraft.rhea.cmd.store.BaseResponse;
import com.alipay.sofa.jraft.rhea.cmd.store.CompareAndPutRequest;
import com.alipay.sofa.jraft.rhea.cmd.store.GetRequest;
import com.alipay.sofa.jraft.rhea.cmd.store.GetSequenceRequest;
import com.alipay.sofa.jraft.rhea.cmd.store.MergeRequest;
import com.alipay.sofa.jraft.rhea.cmd.store.PutRequest;
import com.alipay.sofa.jraft.rhea.metadata.RegionEpoch;
import com.alipay.sofa.jraft.rhea.rpc.ExtSerializerSupports;
import com.alipay.sofa.jraft.rhea.storage.Sequence;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.system.ClientContext;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Sends each of RheaKV's requests once, to one store. RheaKV's own client would retry and follow the leader. */
class Client implements ClusterClient {
    private static final RpcClient BOLT = startBolt();

    private ClientContext context;
    private volatile Connection connection;

    private static RpcClient startBolt() {
        RpcClient bolt = new RpcClient();
        bolt.startup();
        return bolt;
    }

    @Override
    public void open(ClientContext context) {
        this.context = context;
    }

    @Override
    public Object invoke(String operation, List<Object> arguments) throws Exception {
        String name = arguments.isEmpty() ? "ids" : (String) arguments.get(0);
        // Spread the keys over both regions; the prefix puts a key into its region's range.
        int region = 1 + Math.floorMod(name.hashCode(), 2);
        byte[] key = bytes(region + "/" + name);
        switch (operation) {
            case "read" -> {
                GetRequest get = new GetRequest();
                get.setKey(key);
                return parse((byte[]) send(region, get));
            }
            case "write" -> {
                PutRequest put = new PutRequest();
                put.setKey(key);
                put.setValue(bytes(arguments.get(1)));
                return send(region, put);
            }
            case "cas" -> {
                CompareAndPutRequest cas = new CompareAndPutRequest();
                cas.setKey(key);
                cas.setExpect(bytes(arguments.get(1)));
                cas.setUpdate(bytes(arguments.get(2)));
                return send(region, cas);
            }
            case "add" -> {
                MergeRequest merge = new MergeRequest(); // appends a comma and the value
                merge.setKey(key);
                merge.setValue(bytes(arguments.get(1)));
                return send(region, merge);
            }
            case "generate" -> {
                GetSequenceRequest next = new GetSequenceRequest();
                next.setSeqKey(key);
                next.setStep(1);
                return ((Sequence) send(region, next)).getStartValue();
            }
            default -> throw new UnsupportedOperationException(operation);
        }
    }

    private Object parse(byte[] value) {
        if (value == null) {
            return null;
        }
        List<Long> numbers = Stream.of(new String(value, UTF_8).split(","))
                .map(Long::valueOf)
                .toList();
        return context.workload().orElse("").equals("set") ? numbers : numbers.get(0);
    }

    private Object send(int region, BaseRequest request) throws Exception {
        int timeout = (int) context.timeout().toMillis();
        if (connection == null || !connection.isFine()) {
            try {
                connection = BOLT.createStandaloneConnection(context.hostAndPort(), timeout);
            } catch (RemotingException e) {
                throw new NotAppliedException("cannot connect");
            }
        }
        request.setRegionId(region);
        request.setRegionEpoch(new RegionEpoch(-1, -1)); // the epoch of a region that has never been split
        var response = (BaseResponse<?>)
                BOLT.invokeSync(connection, request, ExtSerializerSupports.getInvokeContext(), timeout);
        if (response.isSuccess()) {
            return response.getValue();
        }
        throw switch (response.getError()) {
            case NOT_LEADER -> NotAppliedException.notLeader("not the leader of region " + region);
            case NO_REGION_FOUND -> new NotAppliedException("region " + region + " has not started");
            // A leader that steps down returns LEADER_NOT_AVAILABLE for entries that its successor may still commit.
            default -> new IOException(response.getError().name());
        };
    }

    private static byte[] bytes(Object value) {
        return value.toString().getBytes(UTF_8);
    }

    @Override
    public void close() {
        if (connection != null) {
            BOLT.closeStandaloneConnection(connection);
        }
    }
}
