import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that knows when it may have expired. It counts its TTL from the start of the last renewal that succeeded, so
 * it ends here before it ends in etcd, whether or not etcd can be reached.
 */
public class Session implements AutoCloseable {
    private static final long TTL_SECONDS = 3;

    private final Client etcd;
    private final long lease;
    private volatile long deadline;
    private volatile boolean closed;

    public Session(Client etcd) throws Exception {
        this.etcd = etcd;
        deadline = System.nanoTime() + SECONDS.toNanos(TTL_SECONDS);
        lease = await(etcd.getLeaseClient().grant(TTL_SECONDS)).getID();
        loop(() -> {
            long sent = System.nanoTime();
            if (isAlive() && await(etcd.getLeaseClient().keepAliveOnce(lease)).getTTL() > 0 && isAlive()) {
                deadline = sent + SECONDS.toNanos(TTL_SECONDS);
            }
            return isAlive();
        });
    }

    public boolean isAlive() {
        return !closed && System.nanoTime() - deadline < 0;
    }

    /** Creates a key that lasts as long as this session, and returns whether the key is this session's. */
    public boolean create(String key) throws Exception {
        ByteSequence name = bytes(key);
        var result = await(etcd.getKVClient()
                .txn()
                .If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.version(0)))
                .Then(Op.put(name, bytes(""), PutOption.builder().withLeaseId(lease).build()))
                .Else(Op.get(name, GetOption.DEFAULT))
                .commit());
        return result.isSucceeded() || result.getGetResponses().get(0).getKvs().get(0).getLease() == lease;
    }

    /** Returns a live session that owns a key. Retries until there is one. */
    public static Session owning(Client etcd, String key) throws InterruptedException {
        while (true) {
            Session session = null;
            try {
                session = new Session(etcd);
                while (session.isAlive()) {
                    if (session.create(key)) {
                        return session;
                    }
                    Thread.sleep(200);
                }
            } catch (Exception e) {
                Thread.sleep(200);
            }
            if (session != null) {
                session.close();
            }
        }
    }

    /** Revokes the lease. If that fails, it expires. */
    @Override
    public void close() {
        closed = true;
        etcd.getLeaseClient().revoke(lease);
    }

    /** One turn of a background task, which returns whether to go on. */
    public interface Turn {
        boolean run() throws Exception;
    }

    /** Runs a task every 200 ms. An exception only ends one turn. */
    public static void loop(Turn turn) {
        new Thread(() -> {
                    for (boolean again = true; again; ) {
                        try {
                            Thread.sleep(200);
                            again = turn.run();
                        } catch (Exception e) {
                            System.err.println("retrying after " + e);
                        }
                    }
                })
                .start();
    }

    /** Every call needs a timeout, because a member without a leader keeps its connections open. */
    public static <T> T await(CompletableFuture<T> call) throws Exception {
        return call.get(1_000, MILLISECONDS);
    }

    public static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }
}
