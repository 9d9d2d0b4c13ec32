package io.schism.distribution.linkage;

import io.schism.api.application.Application;
import io.schism.core.spi.plugin.Plugins;
import io.schism.workloads.MismatchedJars;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A plug-in with {@link MismatchedJars}, whose code calls {@code app.Calls} at a chosen point. */
record MismatchedPlugin(ClassLoader loader) {
    private static final String MACHINE = """
            package app;
            import io.schism.api.application.Application;
            import java.util.concurrent.*;
            import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
            import org.apache.ratis.protocol.*;
            import org.apache.ratis.statemachine.TransactionContext;

            public class Machine extends org.apache.ratis.statemachine.impl.BaseStateMachine {
                static final Application<?> PLUGIN = application("nowhere", "bug");
                final String point;
                final String call;

                Machine(String point, String call) { this.point = point; this.call = call; at("factory"); }

                public static Application<?> application(String point, String call) {
                    return io.schism.ratis.Ratis.application(directory -> new Machine(point, call))
                            .command("put", (any, machine) -> machine.at("generator"))
                            .query("get", (any, machine) -> "")
                            .state(machine -> machine.at("state"))
                            .invariant(machine -> machine.at("invariant").isEmpty());
                }

                /** Wraps errors, as an application's own layers do. */
                String at(String here) {
                    try {
                        if (here.equals(point)) { Calls.run(call); }
                        return "";
                    } catch (LinkageError e) {
                        throw new RuntimeException("failed at " + here, e);
                    }
                }

                public TransactionContext startTransaction(RaftClientRequest request) throws java.io.IOException {
                    at("start");
                    return super.startTransaction(request);
                }

                public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
                    at("apply");
                    var entry = transaction.getLogEntry();
                    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
                    if (transaction.getServerRole() != RaftPeerRole.LEADER) { at("follower"); }
                    if (point.equals("thread")) {
                        var reply = new CompletableFuture<Message>();
                        new Thread(() -> reply.complete(Message.valueOf(at("thread")))).start();
                        return reply;
                    }
                    boolean leads = transaction.getServerRole() == RaftPeerRole.LEADER;
                    return CompletableFuture.supplyAsync(() -> Message.valueOf(leads ? at("future") : ""), Runnable::run);
                }

                public CompletableFuture<Message> query(Message request) {
                    return CompletableFuture.completedFuture(Message.valueOf(at("query")));
                }

                public long takeSnapshot() throws java.io.IOException {
                    try {
                        at("snapshot");
                        return -1;
                    } catch (RuntimeException e) {
                        throw new java.io.IOException(e);
                    }
                }
            }
            """;

    private static final String CALLER = """
            package app;
            public class Caller implements java.util.function.Consumer<String> {
                public void accept(String call) { Calls.run(call); }
            }
            """;

    static MismatchedPlugin in(Path directory) throws IOException {
        MismatchedJars jars = MismatchedJars.in(directory, MACHINE, CALLER);
        return new MismatchedPlugin(Plugins.withUsers(jars.app().toString()).classLoader());
    }

    /** Returns a state machine on Ratis that calls a method of {@code app.Calls} at one point. */
    Application<?> application(String point, String call) throws ReflectiveOperationException {
        return (Application<?>) loader.loadClass("app.Machine")
                .getMethod("application", String.class, String.class)
                .invoke(null, point, call);
    }

    /** Returns a function that calls a method of {@code app.Calls} by its name. */
    @SuppressWarnings("unchecked")
    Consumer<String> calls() throws ReflectiveOperationException {
        return (Consumer<String>)
                loader.loadClass("app.Caller").getConstructor().newInstance();
    }
}
