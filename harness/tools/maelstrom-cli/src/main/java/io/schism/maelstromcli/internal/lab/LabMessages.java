package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND;
import static io.schism.checkers.raft.RaftMessage.MessageType.HEARTBEAT;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE_RESPONSE;

import io.schism.checkers.raft.RaftMessage;

/** Predicates on Raft messages. */
final class LabMessages {
    private LabMessages() {}

    static boolean campaigns(RaftMessage message) {
        return message.type() == VOTE || message.type() == PRE_VOTE;
    }

    static boolean leads(RaftMessage message) {
        return message.type() == APPEND || message.type() == HEARTBEAT;
    }

    static boolean between(RaftMessage message, String from, String to) {
        return message.from().equals(from) && message.to().equals(to);
    }

    static boolean involves(RaftMessage message, String node) {
        return message.from().equals(node) || message.to().equals(node);
    }

    static boolean isRequest(RaftMessage message) {
        return campaigns(message) || leads(message);
    }

    static boolean grants(RaftMessage response, RaftMessage request) {
        return response.type() == VOTE_RESPONSE && !response.rejected() && response.term() == request.term();
    }

    /** Returns the index of the last entry that a request refers to. */
    static long end(RaftMessage request) {
        return request.index() + request.entries().size();
    }

    /** Returns whether a message can be the response to a request. */
    static boolean mayAnswer(RaftMessage response, RaftMessage request) {
        boolean kind = switch (response.type()) {
            case PRE_VOTE_RESPONSE -> request.type() == PRE_VOTE;
            case VOTE_RESPONSE -> request.type() == VOTE;
            case APPEND_RESPONSE -> request.type() == APPEND;
            case HEARTBEAT_RESPONSE -> request.type() == HEARTBEAT;
            default -> false;
        };
        return kind
                && between(response, request.to(), request.from())
                && (response.rejected() || response.term() == request.term());
    }

    static boolean isPreVote(RaftMessage message) {
        return message.type() == PRE_VOTE || message.type() == PRE_VOTE_RESPONSE;
    }
}
