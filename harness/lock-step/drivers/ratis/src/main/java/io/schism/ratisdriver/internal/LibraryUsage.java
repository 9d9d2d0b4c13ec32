package io.schism.ratisdriver.internal;

import io.schism.lockstep.EmbeddedNode;
import io.schism.nemesis.plan.Parameter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings that apply only in lock-step. Most choose among the legal ways in which an application uses Ratis. */
final class LibraryUsage {

    static final Parameter<Apply> APPLY = Parameter.choice(
            "apply",
            Apply.SYNC,
            "In lock-step, how the state machine applies entries. With `async`, its futures complete later and out of order."
                    + " With `slow`, some of its callbacks block for up to a second.");
    static final Parameter<Data> DATA = Parameter.choice(
            "state-machine-data",
            Data.OFF,
            "In lock-step, whether entries have data that the state machine keeps outside the log (`DataApi`). With"
                    + " `unreliable`, reading it sometimes fails once.");
    static final Parameter<Boolean> REJECTIONS = Parameter.onOff(
            "rejections",
            false,
            "In lock-step, whether the state machine fails some writes, in each callback that may do so.");
    static final Parameter<Reconfigure> RECONFIGURE = Parameter.choice(
            "reconfigure",
            Reconfigure.SET,
            "In lock-step, the mode of `setConfiguration`. With `add`, changes other than additions use `compare-and-set`.");
    static final Parameter<Replication> REPLICATION = Parameter.choice(
            "replication", Replication.MAJORITY, "In lock-step, the `ReplicationLevel` that a write waits for.");

    static final Parameter<Appender> APPENDER = Parameter.choice(
            "appender",
            Appender.GRPC,
            "In lock-step, the log appender: the pipelined one of `grpc`, or the `blocking` one of the Netty transport.");

    /** The value of {@link #WRITE_WITH} and {@link #READ_WITH} that bypasses the client. */
    static final String SERVER = "server";

    static final Parameter<String> WRITE_WITH = Parameter.text(
            "write-with",
            SERVER,
            "In lock-step, the `RaftClient` method for writes, such as `async-send`. `server` bypasses the client.");
    static final Parameter<String> READ_WITH = Parameter.text("read-with", SERVER, "The same for reads.");

    /** The settings of the key-value store. */
    static final List<Parameter<?>> ALL =
            List.of(APPLY, DATA, REJECTIONS, RECONFIGURE, REPLICATION, APPENDER, WRITE_WITH, READ_WITH);

    /** The settings of a user's application, whose own state machine decides the others. */
    static final List<Parameter<?>> OF_APPLICATION = List.of(RECONFIGURE, APPENDER);

    /** The values of {@link #APPENDER}. */
    enum Appender {
        GRPC,
        BLOCKING
    }

    /** The values of {@link #APPLY}. */
    enum Apply {
        SYNC,
        ASYNC,
        SLOW
    }

    /** The values of {@link #DATA}. */
    enum Data {
        OFF,
        ON,
        UNRELIABLE
    }

    /** The values of {@link #RECONFIGURE}. */
    enum Reconfigure {
        SET,
        COMPARE_AND_SET,
        ADD
    }

    /** The values of {@link #REPLICATION}, named as in Ratis. */
    enum Replication {
        MAJORITY,
        ALL,
        MAJORITY_COMMITTED,
        ALL_COMMITTED
    }

    private LibraryUsage() {}

    /** Returns those {@code --set} values that this class declares. */
    static Map<String, String> own(Map<String, String> settings) {
        Map<String, String> own = new TreeMap<>(settings);
        own.keySet().removeIf(name -> ALL.stream().noneMatch(setting -> setting.matches(name)));
        return own;
    }

    /** Returns the other {@code --set} values, which belong to the system. */
    static Map<String, String> others(Map<String, String> settings) {
        Map<String, String> others = new TreeMap<>(settings);
        others.keySet().removeAll(own(settings).keySet());
        return others;
    }

    static <T> T get(Parameter<T> setting, EmbeddedNode.Context context) {
        return setting.parse(context.setting(setting.name()));
    }
}
