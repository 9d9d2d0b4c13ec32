package io.schism.maelstromcli.internal.lab;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A part of Raft that can be written and tested before the later ones. */
public enum LabStage {
    ELECTIONS("Run an election timer, request and grant votes, and send heartbeats as the leader."),
    REPLICATION("Append each write to the leader's log, replicate it, and respond once it is committed."),
    PERSISTENCE("Store the term, the vote and the log in $SCHISM_DATA before you send them, and load them on init."),
    READS("Serve read and cas through the log, so that a deposed leader cannot respond.");

    private final String task;

    LabStage(String task) {
        this.task = task;
    }

    /** Returns the name on the command line and in results, such as {@code elections}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the heading in the guide, such as {@code Stage 1: elections}. */
    public String title() {
        return "Stage " + (ordinal() + 1) + ": " + id();
    }

    /** Returns what a node must do to pass, and where the guide explains it. */
    public String task() {
        return "%s See \"%s\" in docs/how-to/test-your-own-raft.md.".formatted(task, title());
    }

    /** Returns the stage that this one builds on. Reads need no persistence. */
    public Optional<LabStage> prerequisite() {
        return switch (this) {
            case ELECTIONS -> Optional.empty();
            case REPLICATION -> Optional.of(ELECTIONS);
            case PERSISTENCE, READS -> Optional.of(REPLICATION);
        };
    }

    /** Returns the cases that decide the stage's grade. */
    public List<LabCase> cases() {
        return Stream.of(LabCase.values()).filter(labCase -> labCase.isIn(this)).toList();
    }
}
