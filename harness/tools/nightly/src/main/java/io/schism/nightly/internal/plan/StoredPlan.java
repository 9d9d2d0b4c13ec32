package io.schism.nightly.internal.plan;

import io.schism.base.spi.json.Json;
import io.schism.checkers.UsageException;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.format.FormatException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import shaded.schism.tools.jackson.core.JacksonException;

/**
 * The content of {@code plan.json}: everything that determines a campaign's {@linkplain CampaignPlan sequence of runs}.
 * It is made once, so that all shards and every resumed campaign follow the same sequence. Immutable.
 *
 * @param name the name of the campaign
 * @param seed the seed of the {@link RunChooser}
 * @param targets the targets, including those that are not usable
 * @param reruns the unresolved failures of earlier campaigns, which run first
 * @param history what earlier campaigns have covered
 * @param incidents whether it has the ordinary incidents. The verdict of an older plan must not depend on them.
 */
public record StoredPlan(
        String name,
        long seed,
        List<CampaignTarget> targets,
        List<Rerun> reruns,
        RunChooser.History history,
        boolean incidents) {
    public static final String FILE = "plan.json";

    public StoredPlan {
        targets = List.copyOf(targets);
        reruns = List.copyOf(reruns);
        Objects.requireNonNull(history, "history");
    }

    /** Plans a campaign. With a seed, the plan ignores earlier campaigns, so that it can be repeated. */
    public static StoredPlan of(
            CampaignDirectory campaign,
            EarlierCampaigns before,
            List<CampaignTarget> targets,
            Optional<Long> seed,
            Gate gate) {
        EarlierCampaigns earlier = seed.isPresent() ? EarlierCampaigns.NONE : before;
        List<Rerun> reruns = earlier.failures(gate).unresolved().stream()
                .flatMap(run ->
                        run.seed().stream().map(own -> new Rerun(run.target(), run.workload(), run.faults(), own)))
                .filter(rerun -> rerun.targetAmong(targets).isPresent())
                .distinct()
                .toList();
        String name = campaign.name();
        return new StoredPlan(
                name,
                seed.orElse((long) name.hashCode()),
                targets,
                reruns,
                RunChooser.History.of(earlier.runs()),
                true);
    }

    /**
     * Reads a plan file.
     *
     * @throws UsageException if the file is unreadable or is not a plan
     */
    public static StoredPlan read(Path file) {
        String hint = "write one with schism nightly --write-plan";
        try {
            StoredPlan plan = PlanFormats.PLAN.read(Files.readString(file));
            if (plan.targets.stream().noneMatch(CampaignTarget::usable)) {
                throw new UsageException(file + " is not a campaign plan; " + hint);
            }
            return plan;
        } catch (FormatException e) {
            throw new UsageException(file + " " + e.getOriginalMessage(), e);
        } catch (JacksonException e) {
            throw new UsageException(file + " is not a campaign plan; " + hint, e);
        } catch (IOException e) {
            throw new UsageException(file + " cannot be read; check the path and its permissions", e);
        }
    }

    /** Returns the plan in a campaign's directory; empty if it has none. */
    public static Optional<StoredPlan> in(Path campaign) {
        return Optional.of(campaign.resolve(FILE)).filter(Files::exists).map(StoredPlan::read);
    }

    /**
     * Verifies that a plan from a file runs nothing but what the current matrix selects.
     *
     * @param offered the targets of the matrix on this machine
     * @throws UsageException if the plan has other options, workloads or faults
     */
    public void requireWithin(Matrix matrix, List<CampaignTarget> offered) {
        otherBuilds(offered).ifPresent(target -> {
            throw new UsageException("the plan was made for other builds than this machine has ("
                    + target.describeReference() + "); install those, or write a new plan");
        });
        for (CampaignTarget target : targets) {
            if (target.usable() && offered.stream().noneMatch(current -> current.covers(target, matrix))) {
                throw new UsageException("the plan of campaign " + name + " tests " + target.name()
                        + " in a way that the matrix does not offer on this machine;"
                        + " pass the --matrix that it was made with, or start anew with another --name and no --plan");
            }
        }
    }

    /** Returns a target of this plan whose build or reference is no longer the one on this machine. */
    public Optional<CampaignTarget> otherBuilds(List<CampaignTarget> current) {
        return targets.stream()
                .filter(target -> current.stream()
                        .anyMatch(
                                now -> now.hasOptionsOf(target) && now.builds().differFrom(target.builds())))
                .findFirst();
    }

    public String json() {
        return Json.line(PlanFormats.PLAN.write(this)) + "\n";
    }

    /** Returns 12 hex digits of a SHA-256 hash. Plans with the same digest have the same sequence of runs. */
    public String digest() {
        return PlanFormats.digest(this);
    }

    /** Describes the plan in one line, for the start of a campaign's output. */
    public String describe() {
        return "campaign " + name + ", plan " + digest();
    }
}
