import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A session on one server, for the {@code register} and {@code fencing} workloads. Never retries a request. */
class Client implements ClusterClient {
    private static final int ANY_VERSION = -1;

    private final Zookeeper cluster;
    private CuratorFramework curator;

    Client(Zookeeper cluster) {
        this.cluster = cluster;
    }

    @Override
    public void open(String node) {
        curator = CuratorFrameworkFactory.builder()
                .connectString(cluster.address(node))
                .ensembleTracker(false)
                .sessionTimeoutMs(8000)
                .connectionTimeoutMs(500)
                .retryPolicy(new RetryNTimes(0, 0))
                .build();
        curator.start();
    }

    @Override
    public Object invoke(String operation, List<Object> arguments) throws Exception {
        if (!curator.blockUntilConnected(200, TimeUnit.MILLISECONDS)) {
            throw new NotAppliedException("not connected");
        }
        ZooKeeper zk = curator.getZookeeperClient().getZooKeeper();
        String path = "/" + arguments.get(0);
        return switch (operation) {
            case "read" -> read(zk, path);
            case "write" -> write(zk, path, bytes(arguments.get(1)));
            case "cas" -> compareAndSet(zk, path, arguments.get(1), bytes(arguments.get(2)));
            case "acquire" -> new Lock(path).token();
            default -> throw new NotAppliedException("unsupported operation: " + operation);
        };
    }

    private Long read(ZooKeeper zk, String path) throws Exception {
        switch (cluster.setting("before-read")) {
            case "sync" -> zk.sync(path);
            case "write" -> zk.setData("/", new byte[0], ANY_VERSION);
            case "nothing" -> {}
            default -> throw new NotAppliedException("before-read must be sync, write or nothing");
        }
        return value(zk, path, new Stat());
    }

    private static Object write(ZooKeeper zk, String path, byte[] value) throws Exception {
        try {
            return zk.setData(path, value, ANY_VERSION);
        } catch (KeeperException.NoNodeException missing) {
            return zk.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    private static boolean compareAndSet(ZooKeeper zk, String path, Object expected, byte[] value) throws Exception {
        Stat stat = new Stat();
        try {
            // False would claim that the key held another value. A local read and a changed version do not prove that.
            if (!expected.equals(value(zk, path, stat))) {
                throw NotAppliedException.preconditionFailed("read another value");
            }
            return zk.setData(path, value, stat.getVersion()) != null;
        } catch (KeeperException.BadVersionException conflict) {
            throw NotAppliedException.preconditionFailed("another client wrote first");
        }
    }

    private static Long value(ZooKeeper zk, String path, Stat stat) throws Exception {
        try {
            return ByteBuffer.wrap(zk.getData(path, false, stat)).getLong();
        } catch (KeeperException.NoNodeException missing) {
            return null;
        }
    }

    private static byte[] bytes(Object number) {
        return ByteBuffer.allocate(Long.BYTES).putLong((Long) number).array();
    }

    @Override
    public void close() {
        curator.close();
    }

    /** Extends the mutex to access its protected {@code getLockPath}, which identifies the lock's znode. */
    private class Lock extends InterProcessMutex {
        Lock(String path) {
            super(curator, path);
        }

        long token() throws Exception {
            if (!acquire(500, TimeUnit.MILLISECONDS)) {
                throw NotAppliedException.preconditionFailed("another client holds the lock");
            }
            try {
                String znode = getLockPath();
                return switch (cluster.setting("fencing-token")) {
                    case "sequence" -> Long.parseLong(znode.substring(znode.lastIndexOf('-') + 1));
                    case "zxid" -> curator.checkExists().forPath(znode).getCzxid();
                    default -> throw new NotAppliedException("fencing-token must be sequence or zxid");
                };
            } finally {
                release();
            }
        }
    }
}
