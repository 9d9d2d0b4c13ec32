import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.system.ClientContext;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.UUID;
import org.apache.rocketmq.remoting.CommandCustomHeader;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.apache.rocketmq.remoting.protocol.header.controller.register.ApplyBrokerIdRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.controller.register.GetNextBrokerIdRequestHeader;
import org.apache.rocketmq.remoting.protocol.header.controller.register.GetNextBrokerIdResponseHeader;

/** Obtains broker IDs as a new broker does, but sends each request once, to one controller. */
class Client implements ClusterClient {
    private static final String CLUSTER = "cluster";

    private ClientContext context;
    private volatile Socket socket;

    @Override
    public void open(ClientContext context) {
        this.context = context;
    }

    @Override
    public Object invoke(String operation, List<Object> arguments) throws Exception {
        return switch (operation) {
            case "next" -> next((String) arguments.get(0));
            case "apply" -> apply((String) arguments.get(0), (Long) arguments.get(1));
            case "generate" -> {
                long id = next("ids");
                if (!apply("ids", id)) {
                    throw NotAppliedException.preconditionFailed("another broker took the ID first");
                }
                yield id;
            }
            default -> throw new UnsupportedOperationException(operation);
        };
    }

    /** Returns the ID that the controller offers to the next broker of a broker set. */
    private long next(String brokerSet) throws Exception {
        return send(RequestCode.CONTROLLER_GET_NEXT_BROKER_ID, new GetNextBrokerIdRequestHeader(CLUSTER, brokerSet))
                .decodeCommandCustomHeader(GetNextBrokerIdResponseHeader.class)
                .getNextBrokerId();
    }

    /** Claims an ID for a new broker, and returns whether the controller granted it. */
    private boolean apply(String brokerSet, long id) throws Exception {
        var header = new ApplyBrokerIdRequestHeader(CLUSTER, brokerSet, id, "broker:10911;" + UUID.randomUUID());
        return send(RequestCode.CONTROLLER_APPLY_BROKER_ID, header).getCode() == ResponseCode.SUCCESS;
    }

    private RemotingCommand send(int code, CommandCustomHeader header) throws Exception {
        RemotingCommand response = exchange(RemotingCommand.createRequestCommand(code, header));
        return switch (response.getCode()) {
            case ResponseCode.SUCCESS, ResponseCode.CONTROLLER_BROKER_ID_INVALID -> response;
            case ResponseCode.CONTROLLER_NOT_LEADER -> throw NotAppliedException.notLeader(response.getRemark());
            default -> throw new IOException("code " + response.getCode() + ": " + response.getRemark());
        };
    }

    private RemotingCommand exchange(RemotingCommand request) throws Exception {
        if (socket == null || socket.isClosed()) {
            connect();
        }
        try {
            socket.getOutputStream().write(request.encode().array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] frame = new byte[in.readInt()];
            in.readFully(frame);
            return RemotingCommand.decode(frame);
        } catch (IOException e) {
            close(); // or the next request would read a late response to this one
            throw e;
        }
    }

    private void connect() throws IOException, NotAppliedException {
        int timeout = (int) context.timeout().toMillis();
        socket = new Socket();
        try {
            socket.setSoTimeout(timeout);
            socket.connect(context.address(), timeout);
        } catch (IOException e) {
            close();
            throw new NotAppliedException("cannot connect");
        }
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
        }
    }
}
