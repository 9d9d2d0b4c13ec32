package io.schism.ratis.internal.node;

import io.schism.api.system.EmbeddedNode;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.Parameter;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;

/** The settings that apply only in lock-step. Most choose among the legal ways in which an application uses Ratis. */
public final class LibraryUsage {

    public static final Parameter<Apply> APPLY = Parameter.choice(
            "apply",
            Apply.SYNC,
            "In lock-step, how the state machine applies entries. With `async`, its futures complete later and out of order."
                    + " With `slow`, some of its callbacks block for up to a second.");
    public static final Parameter<Data> DATA = Parameter.choice(
            "state-machine-data",
            Data.OFF,
            "In lock-step, whether entries have data that the state machine keeps outside the log (`DataApi`). With"
                    + " `unreliable`, reading it sometimes fails once.");
    public static final Parameter<Boolean> REJECTIONS = Parameter.onOff(
            "rejections",
            false,
            "In lock-step, whether the state machine fails some writes, in each callback that may do so.");
    public static final Parameter<Reconfigure> RECONFIGURE = Parameter.choice(
            "reconfigure",
            Reconfigure.SET,
            "In lock-step, the mode of `setConfiguration`. With `add`, changes other than additions use `compare-and-set`.");
    public static final Parameter<Replication> REPLICATION = Parameter.choice(
            "replication", Replication.MAJORITY, "In lock-step, the `ReplicationLevel` that a write waits for.");

    public static final Parameter<Appender> APPENDER = Parameter.choice(
            "appender",
            Appender.GRPC,
            "In lock-step, the log appender: the pipelined one of `grpc`, or the `blocking` one of the Netty transport.");

    /** The values of {@link #APPENDER}. */
    public enum Appender {
        GRPC,
        BLOCKING
    }

    /** The values of {@link #APPLY}. */
    public enum Apply {
        SYNC,
        ASYNC,
        SLOW
    }

    /** The values of {@link #DATA}. */
    public enum Data {
        OFF,
        ON,
        UNRELIABLE
    }

    /** The values of {@link #RECONFIGURE}. */
    public enum Reconfigure {
        SET,
        COMPARE_AND_SET,
        ADD
    }

    /** The values of {@link #REPLICATION}, named as in Ratis. */
    public enum Replication {
        MAJORITY,
        ALL,
        MAJORITY_COMMITTED,
        ALL_COMMITTED
    }

    private LibraryUsage() {}

    /**
     * Checks the settings of a real-time run.
     *
     * @throws UsageException if one of them needs lock-step
     */
    public static void requireUsual(Map<String, String> settings) {
        Map<String, String> usual =
                new TreeMap<>(Map.of(RaftServerConfigKeys.Log.Appender.INSTALL_SNAPSHOT_ENABLED_KEY, "true"));
        Stream.of(APPLY, DATA, REJECTIONS, RECONFIGURE, REPLICATION, APPENDER)
                .forEach(setting -> usual.put(setting.name(), setting.defaultValue()));
        usual.forEach((name, value) -> {
            if (!settings.getOrDefault(name, value).equals(value)) {
                throw new UsageException("--set " + name + "=" + settings.get(name)
                        + " needs lock-step; remove it, or use schism explore");
            }
        });
    }

    static <T> T get(Parameter<T> setting, EmbeddedNode.Context context) {
        return setting.parse(context.setting(setting.name()));
    }
}
