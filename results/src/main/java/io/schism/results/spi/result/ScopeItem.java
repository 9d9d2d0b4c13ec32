package io.schism.results.spi.result;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Guarantee;
import io.schism.checkers.spi.raft.ProtocolReport;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One thing that could be checked, with its count or the reason why it was left out. Immutable.
 *
 * @param target the name of the target in a result that has several; otherwise empty
 * @param needed the checked cases without which the result is unknown: 1 for what the user asked for by name, the
 *     minimum for an amount of {@link Kind#WORK}, and otherwise 0
 * @param checked the checked cases, without those that were excused or bypassed the check
 * @param omission why it has too few cases; it does not count once the item has enough
 */
public record ScopeItem(
        Kind kind, String id, String target, long needed, long checked, long excused, Optional<Omission> omission) {
    /** What an item stands for, in the order in which gaps are reported. */
    public enum Kind {
        /** A {@link CheckKind}, by its id. */
        CHECK,
        /** A key or another part of the user's configuration. It is excused if the server does not read it either. */
        CONFIGURATION,
        /** An ordinary incident of a campaign, by its id. */
        INCIDENT,
        /** An amount of work, by its plural noun, such as {@code episodes}. */
        WORK,
        WORKLOAD,
        FAULT,
        GUARANTEE,
        /** A limit of the user, by its option. */
        LIMIT,
        /** A range of the input, such as some hours of metrics. */
        DATA,
        /** A failure condition, by its id. */
        CONDITION,
        /** A rule of Raft, by its id. */
        RULE;

        /** Returns the name in files. */
        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Returns an item with a number of checked cases, which may be zero. */
    public static ScopeItem checked(Kind kind, String id, long cases) {
        return new ScopeItem(kind, id, "", 0, cases, 0, Optional.empty());
    }

    /** Returns an item without a checked case. */
    public static ScopeItem leftOut(Kind kind, String id, Omission.Cause cause, String detail) {
        return checked(kind, id, 0).because(cause, detail);
    }

    /** Returns a kind of check that was not made at all. */
    public static ScopeItem leftOut(CheckKind check, Omission.Cause cause, String detail) {
        return leftOut(Kind.CHECK, check.id(), cause, detail);
    }

    /** Returns the check of Raft's rules. One that broke off, or left out a part of the trace, does not count. */
    public static ScopeItem raftRules(ProtocolReport report) {
        if (report.notChecked().isEmpty()) {
            return checked(Kind.CHECK, CheckKind.RAFT_RULES.id(), report.messages());
        }
        String extent =
                report.messages() == 0 ? "" : "incomplete after " + Formats.count(report.messages(), "message") + ": ";
        return leftOut(
                CheckKind.RAFT_RULES,
                Omission.Cause.TARGET,
                extent + report.notChecked().get(0));
    }

    /** Returns the checked and the excused cases of a guarantee. */
    static ScopeItem of(Guarantee guarantee) {
        ScopeItem item =
                checked(Kind.GUARANTEE, guarantee.id(), guarantee.checked()).excusing(guarantee.excusedCases());
        Stream<String> rules =
                guarantee.excused().stream().map(group -> group.rule().id());
        return guarantee.excused().isEmpty()
                ? item
                : item.because(Omission.Cause.EXCUSED, rules.collect(Collectors.joining(", ")));
    }

    /** Returns a copy that the user has asked for by name. */
    public ScopeItem requested() {
        return needing(Math.max(1, needed));
    }

    /** Returns a copy that needs a number of checked cases. */
    public ScopeItem needing(long cases) {
        return new ScopeItem(kind, id, target, cases, checked, excused, omission);
    }

    /** Returns a copy with a number of excused cases. */
    public ScopeItem excusing(long cases) {
        return new ScopeItem(kind, id, target, needed, checked, cases, omission);
    }

    /** Returns a copy with the reason for its lack of cases. */
    public ScopeItem because(Omission.Cause cause, String detail) {
        return new ScopeItem(kind, id, target, needed, checked, excused, Optional.of(new Omission(cause, detail)));
    }

    /** Returns a copy that belongs to a target. */
    public ScopeItem on(String name) {
        return new ScopeItem(kind, id, name, needed, checked, excused, omission);
    }

    /** Returns whether it has no checked case, or fewer than it needs. */
    public boolean isGap() {
        return checked < Math.max(1, needed);
    }

    /** Returns whether it makes the result unknown. This is the one rule from the scope to the verdict. */
    public boolean preventsValid() {
        return isGap() && cause() != Omission.Cause.WAIVED && (needed > 0 || cause() == Omission.Cause.BROKEN);
    }

    /** Returns whether it is a whole kind of check that could not be made. */
    public boolean isRuledOut() {
        return kind == Kind.CHECK && isGap() && cause().compareTo(Omission.Cause.TARGET) >= 0;
    }

    /** Returns the cause of its omission, which is {@code NOT_REACHED} if none is known. */
    public Omission.Cause cause() {
        return omission.map(Omission::cause).orElse(Omission.Cause.NOT_REACHED);
    }

    /** Adds the cases of the same item in another run or from another source. */
    ScopeItem plus(ScopeItem other) {
        return new ScopeItem(
                kind,
                id,
                target,
                Math.max(needed, other.needed),
                checked + other.checked,
                excused + other.excused,
                Stream.concat(omission.stream(), other.omission.stream()).max(Comparator.comparing(Omission::cause)));
    }
}
