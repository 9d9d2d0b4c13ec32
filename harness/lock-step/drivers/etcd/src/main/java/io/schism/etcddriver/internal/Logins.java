package io.schism.etcddriver.internal;

import io.schism.etcddriver.internal.SteppedEtcdStore.Receiver;
import io.schism.etcddriver.internal.SteppedEtcdStore.Sender;
import io.schism.lockstep.spi.api.SteppedApi;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.google.protobuf.Message;
import shaded.schism.io.etcd.jetcd.api.AuthEnableRequest;
import shaded.schism.io.etcd.jetcd.api.AuthGrpc;
import shaded.schism.io.etcd.jetcd.api.AuthRoleAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserAddRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import shaded.schism.io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;
import shaded.schism.io.etcd.jetcd.api.AuthenticateResponse;
import shaded.schism.io.grpc.Status;

/**
 * Adds a user's token to calls once authentication may be on. Like etcd's own client, it uses one token at all members,
 * logs in again when a member rejects it, and gets a new one for each stream. Not thread-safe.
 */
final class Logins {
    static final String ROOT = "root";

    private static final String AUTH = AuthGrpc.SERVICE_NAME + "/";

    private final Transport transport;
    private final Map<String, String> passwords = new HashMap<>();
    private final Map<String, String> tokens = new HashMap<>();

    /** Whether the setup enables authentication, with tokens that neither lapse nor depend on a member. */
    private final boolean preset;

    /** The calls that wait for that setup. */
    private final Map<Node, List<Login>> early = new HashMap<>();

    private boolean mayBeOn;

    /** Starts gRPC calls. */
    interface Transport {
        /** Starts a call, without a token if that is empty. */
        Sender call(Node node, String method, String token, Receiver receiver) throws IOException;
    }

    /** Continues after a login. */
    interface Login {
        /** Takes the token, which is empty if authentication is off, or the reason why there is none. */
        void completed(Status status, String token) throws IOException;
    }

    private interface Outcome {
        void accept(Status status, byte[] response) throws IOException;
    }

    Logins(Transport transport, boolean preset) {
        this.transport = transport;
        this.preset = preset;
    }

    /** See {@link io.schism.lockstep.LockStep.Driver#prepare}. */
    void prepare(Node node) throws IOException {
        if (mayBeOn) {
            for (Login login : early.getOrDefault(node, List.of())) {
                withToken(node, ROOT, true, login);
            }
            early.remove(node);
            return;
        }
        passwords.put(ROOT, ROOT);
        Message user =
                AuthUserAddRequest.newBuilder().setName(ROOT).setPassword(ROOT).build();
        Message role = AuthRoleAddRequest.newBuilder().setName(ROOT).build();
        Message grant = AuthUserGrantRoleRequest.newBuilder()
                .setUser(ROOT)
                .setRole(ROOT)
                .build();
        Outcome loggedIn = (status, response) -> {
            mayBeOn = true;
            withToken(node, ROOT, true, (outcome, token) -> prepare(node));
        };
        Outcome enable = setUp(node, "AuthEnable", AuthEnableRequest.getDefaultInstance(), loggedIn);
        setUp(node, "UserAdd", user, setUp(node, "RoleAdd", role, setUp(node, "UserGrantRole", grant, enable)))
                .accept(Status.OK, new byte[0]);
    }

    private Outcome setUp(Node node, String method, Message request, Outcome next) {
        return (previous, _) -> ask(node, method, request, (status, response) -> {
            if (!status.isOk()) {
                throw new IOException("cannot enable authentication: " + method + " returned " + status.getCode());
            }
            next.accept(status, response);
        });
    }

    /**
     * Gets a token at a node.
     *
     * @param fresh whether it must be valid there, because the call cannot be repeated
     */
    void withToken(Node node, String user, boolean fresh, Login login) throws IOException {
        if (preset && !mayBeOn) {
            early.computeIfAbsent(node, first -> new ArrayList<>()).add(login);
        } else if (!mayBeOn || (tokens.containsKey(user) && (preset || !fresh))) {
            login.completed(Status.OK, knownToken(user));
        } else {
            Message request = AuthenticateRequest.newBuilder()
                    .setName(user)
                    .setPassword(passwords.getOrDefault(user, ""))
                    .build();
            ask(node, "Authenticate", request, (status, response) -> {
                if (status.isOk()) {
                    tokens.put(user, AuthenticateResponse.parseFrom(response).getToken());
                }
                // Authentication is off, or the node is a learner.
                boolean proceeds = status.getCode() == Status.Code.FAILED_PRECONDITION;
                login.completed(proceeds ? Status.OK : status, knownToken(user));
            });
        }
    }

    /** Returns the latest token of a user, or an empty string. */
    String knownToken(String user) {
        return tokens.getOrDefault(user, "");
    }

    private void ask(Node node, String method, Message request, Outcome outcome) throws IOException {
        Receiver receiver = new Receiver() {
            private byte[] response = new byte[0];

            @Override
            public void received(byte[] message) {
                response = message;
            }

            @Override
            public void ended(Status status) throws IOException {
                outcome.accept(status, response);
            }
        };
        transport.call(node, AUTH + method, "", receiver).send(request.toByteArray(), true);
    }

    /** Starts a call as a user. */
    Sender call(Node node, String method, String user, Receiver receiver) {
        return new Call(node, method, user, receiver);
    }

    private final class Call implements Sender, Receiver {
        private final Node node;
        private final String method;
        private final String user;
        private final Receiver receiver;

        /** The requests from before the login has completed. */
        private final List<byte[]> requests = new ArrayList<>();

        private @Nullable Sender sender;
        private boolean single;
        private boolean repeatable;
        private boolean cancelled;

        Call(Node node, String method, String user, Receiver receiver) {
            this.node = node;
            this.method = method;
            this.user = user;
            this.receiver = receiver;
        }

        @Override
        public void send(byte[] message, boolean last) throws IOException {
            if (sender != null) {
                sender.send(message, last);
                return;
            }
            requests.add(message);
            if (requests.size() > 1) {
                return;
            }
            single = last;
            if (user.equals(SteppedApi.NO_TOKEN) || user.equals(SteppedApi.BAD_TOKEN)) {
                start(Status.OK, user.equals(SteppedApi.BAD_TOKEN) ? user : "");
            } else {
                repeatable = last;
                withToken(node, user, !last, this::start);
            }
        }

        private void start(Status login, String token) throws IOException {
            if (cancelled) {
                return;
            } else if (!login.isOk()) {
                receiver.ended(login);
                return;
            }
            // Even a call that fails or never returns may take effect.
            mayBeOn |= method.equals(AUTH + "AuthEnable");
            Sender started = transport.call(node, method, token, this);
            sender = started;
            for (byte[] request : requests) {
                started.send(request, single);
            }
        }

        @Override
        public void cancel() throws IOException {
            cancelled = true;
            if (sender != null) {
                sender.cancel();
            }
        }

        @Override
        public void received(byte[] message) throws IOException {
            repeatable = false;
            if (method.equals(AUTH + "UserAdd")) {
                AuthUserAddRequest added = AuthUserAddRequest.parseFrom(requests.get(0));
                passwords.put(added.getName(), added.getPassword());
            } else if (method.equals(AUTH + "UserChangePassword")) {
                AuthUserChangePasswordRequest change = AuthUserChangePasswordRequest.parseFrom(requests.get(0));
                passwords.put(change.getName(), change.getPassword());
            } else if (method.equals(AUTH + "AuthDisable")) {
                tokens.clear();
            }
            if (preset && method.startsWith(AUTH)) {
                // Any change of users or roles makes a JWT outdated.
                tokens.clear();
            }
            receiver.received(message);
        }

        @Override
        public void ended(Status status) throws IOException {
            if (repeatable && status.getCode() == Status.Code.UNAUTHENTICATED) {
                repeatable = false;
                tokens.remove(user);
                receiver.tokenRejected();
                withToken(node, user, true, this::start);
            } else {
                receiver.ended(status);
            }
        }
    }
}
