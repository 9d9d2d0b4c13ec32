package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import io.schism.nemesis.Polling;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.shard.RemoteShards;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs a campaign as an Indexed Job: creates the Job or attaches to it, collects the shards, removes the Job, and
 * merges. Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class KubernetesCampaign {

    /** The interval at which the Job is polled while a shard has no connection. */
    private static final Duration POLL_PERIOD = Duration.ofSeconds(2);

    /** The interval at which the Job is polled while all shards are connected. A lost connection triggers a poll. */
    private static final Duration IDLE_POLL_PERIOD = Duration.ofSeconds(15);

    /** How long the API server may be unreachable before the caller leaves the Job to a later caller. */
    private static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration REMOVAL_TIMEOUT = Manifests.GRACE_PERIOD.plusSeconds(30);
    private static final int MAX_NAME_LENGTH = 30;

    private final List<String> program;
    private final JobOptions options;
    private final Manifests manifests;
    private final RemoteShards shards;
    private final List<ShardSupervisor> supervisors;
    private final List<String> secrets;
    private final long keep;
    private final Consumer<String> progress;
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean stopped;

    /**
     * Prepares a campaign without contacting the cluster.
     *
     * @param command the command that each shard runs
     * @param keep the disk quota of all shards together, in bytes
     * @param progress receives the output of the shards, from several threads
     */
    public KubernetesCampaign(
            Manifests manifests, RemoteShards shards, PortableCommand command, long keep, Consumer<String> progress) {
        this(List.of("kubectl"), manifests, shards, command, keep, progress);
    }

    /** Prepares a campaign that starts kubectl with another command. */
    KubernetesCampaign(
            List<String> program,
            Manifests manifests,
            RemoteShards shards,
            PortableCommand command,
            long keep,
            Consumer<String> progress) {
        this.program = program;
        this.options = manifests.options();
        this.manifests = manifests;
        this.shards = shards;
        this.secrets = command.secrets();
        this.keep = keep;
        this.progress = progress;
        shards.rememberPaths(command.aliases(Map.of()));
        this.supervisors = IntStream.rangeClosed(1, shards.count())
                .mapToObj(number -> new ShardSupervisor(
                        shards,
                        number,
                        options.startTimeout(),
                        () -> new ShardClient(shards, number, command, keep, ShardClient.POLL_PERIOD, progress),
                        progress))
                .toList();
    }

    /**
     * Runs the campaign to its end. A shard that cannot finish makes the campaign unknown, unless it is invalid.
     *
     * @return the report, or empty if the campaign was stopped before its first run ended
     * @throws EnvironmentException if the cluster delivered no run at all
     * @throws UsageException if the pods reject the options or the matrix
     */
    public Optional<CampaignReport> run() {
        checkIn(false);
        try {
            shards.keepWithin(keep, progress);
            Optional<CampaignReport> report = runAndMerge();
            shards.keepWithin(keep, progress);
            return report;
        } finally {
            checkIn(!stopped);
        }
    }

    private void checkIn(boolean reported) {
        options.night().ifPresent(night -> shards.checkIn(night.node(), reported));
    }

    private Optional<CampaignReport> runAndMerge() {
        for (String variable : secrets) {
            if (!Secrets.values().containsKey(variable)) {
                discardIfEmpty();
                throw new UsageException("the shards need a secret; put it in the environment variable " + variable);
            }
        }
        Optional<RemoteShards.Job> previous = shards.job();
        Kubectl kubectl = previous.map(job -> new Kubectl(program, job.context(), job.namespace()))
                .orElseGet(() -> new Kubectl(program, options.context(), options.namespace()));
        Map<Integer, String> problems;
        try {
            kubectl = kubectl.pinned();
            kubectl.requireAccess(manifests.needsSecret(secrets));
            problems = runJob(kubectl, previous.map(RemoteShards.Job::name));
        } catch (RuntimeException e) {
            // Ctrl-C also reaches kubectl, which then fails.
            if (!stopped || !(e instanceof EnvironmentException)) {
                discardIfEmpty();
                throw e;
            }
            problems = Map.of();
        }
        if (shards.hasRuns()) {
            return Optional.of(shards.merge(problems));
        }
        discardIfEmpty();
        if (stopped) {
            return Optional.empty();
        }
        throw new EnvironmentException(problems.values().stream().findFirst().orElse("the shards delivered no run"));
    }

    /** Removes the Job. The runs that have ended are merged, and the same command resumes the campaign. */
    public void stop() {
        stopped = true;
        changed.release();
    }

    /** Forgets a campaign that has nothing to resume, so that the user can correct its options. */
    private void discardIfEmpty() {
        boolean hasJob = shards.job().isPresent();
        if (!hasJob && !shards.hasRuns() && !(stopped && options.night().isPresent())) {
            shards.discard();
        }
    }

    /** Runs the Job and removes it. Returns the reason why each unfinished shard has not finished. */
    private Map<Integer, String> runJob(Kubectl kubectl, Optional<String> previous) {
        boolean attach =
                previous.isPresent() && JobStatus.of(kubectl, previous.get()).active();
        if (!attach) {
            previous.ifPresent(ended -> remove(kubectl, ended));
        }
        String job = attach ? previous.get() : jobName(shards.campaign().name());
        shards.rememberJob(new RemoteShards.Job(job, kubectl.context(), kubectl.namespace()));
        Optional<String> outage = Optional.empty();
        try {
            if (!attach) {
                create(kubectl, job);
            }
            progress.accept((attach ? "attached to job " : "created job ") + job + " with "
                    + Formats.count(shards.count(), "shard") + " in " + kubectl.describe());
            progress.accept("if this command is killed, repeat it with --name "
                    + shards.campaign().name() + " to attach again; Ctrl-C removes the job");
            outage = supervise(kubectl, job);
        } finally {
            supervisors.forEach(ShardSupervisor::disconnect);
            if (outage.isEmpty()) {
                remove(kubectl, job);
            }
        }
        Map<Integer, String> problems = new TreeMap<>();
        for (ShardSupervisor shard : supervisors) {
            if (!shards.finished(shard.number())) {
                problems.put(shard.number(), shard.problem().orElse(outage.orElse("the campaign was stopped")));
            }
        }
        return problems;
    }

    /** Watches the Job until all shards are done. Returns the reason if contact with the cluster was lost for good. */
    private Optional<String> supervise(Kubectl kubectl, String job) {
        Deadline outage = Deadline.after(OUTAGE_TIMEOUT);
        boolean reachable = true;
        while (!stopped && !supervisors.stream().allMatch(ShardSupervisor::done)) {
            JobStatus status = null;
            try {
                status = JobStatus.of(kubectl, job);
                outage = Deadline.after(OUTAGE_TIMEOUT);
            } catch (EnvironmentException e) {
                if (outage.passed()) {
                    return Optional.of(e.getMessage() + "; repeat this command to attach to job " + job + " again");
                }
                if (reachable && !stopped) {
                    progress.accept(e.getMessage() + "; retrying");
                }
            }
            reachable = status != null;
            if (status != null) {
                update(kubectl, status);
            }
            if (!supervisors.stream().allMatch(ShardSupervisor::done)) {
                awaitChange();
            }
        }
        return Optional.empty();
    }

    /** Creates the Job, and then the Secret that it owns, for which its pods wait. */
    private void create(Kubectl kubectl, String job) {
        String uid = kubectl.require(
                "create job " + job,
                manifests.job(job, secrets),
                "create",
                "--filename=-",
                "--output=jsonpath={.metadata.uid}");
        if (manifests.needsSecret(secrets)) {
            kubectl.require(
                    "create secret " + job, manifests.secret(job, uid.strip(), secrets), "create", "--filename=-");
        }
    }

    private void update(Kubectl kubectl, JobStatus status) {
        checkIn(false);
        for (ShardSupervisor shard : supervisors.stream()
                .sorted(Comparator.comparingLong(ShardSupervisor::turnNanos))
                .toList()) {
            boolean hadProblem = shard.problem().isPresent();
            long connections =
                    supervisors.stream().filter(ShardSupervisor::connected).count();
            shard.update(kubectl, status, connections < ShardSupervisor.MAX_CONNECTIONS, changed::release);
            // If no shard runs, the problem is printed once, as the command's error.
            if (!hadProblem && supervisors.stream().anyMatch(ShardSupervisor::connected)) {
                shard.problem().ifPresent(problem -> progress.accept("[" + shard.number() + "] gave up: " + problem));
            }
        }
    }

    private void awaitChange() {
        boolean idle = supervisors.stream().allMatch(shard -> shard.connected() || shard.done());
        try {
            if (changed.tryAcquire((idle ? IDLE_POLL_PERIOD : POLL_PERIOD).toMillis(), TimeUnit.MILLISECONDS)) {
                changed.drainPermits();
                Thread.sleep(stopped ? 0 : POLL_PERIOD.toMillis() / 2); // connections that fail at once must not spin
            }
        } catch (InterruptedException e) {
            stop();
        }
    }

    /** Deletes the Job and waits until its pods are gone. A failure is reported, but never costs the verdict. */
    private void remove(Kubectl kubectl, String job) {
        try {
            kubectl.require("delete job " + job, "", "delete", "jobs.batch", job, "--ignore-not-found", "--wait=false");
            shards.rememberJob(new RemoteShards.Job("", "", ""));
            checkIn(false);
            boolean left = Polling.until(
                    anythingLeft -> !anythingLeft,
                    () -> JobStatus.of(kubectl, job).anythingLeft(),
                    POLL_PERIOD.dividedBy(2),
                    REMOVAL_TIMEOUT);
            checkIn(false);
            if (left) {
                progress.accept("job " + job + " was deleted, but its pods are still terminating");
            }
        } catch (EnvironmentException e) {
            progress.accept(e.getMessage() + "; remove it with kubectl delete job " + job);
        }
    }

    /** Returns a DNS label that is unique even if several users give their campaigns the same name. */
    private static String jobName(String campaign) {
        String label =
                campaign.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceFirst("^schism-", "");
        return "schism-%s-%05x"
                .formatted(
                        label.substring(0, Math.min(label.length(), MAX_NAME_LENGTH)),
                        new SecureRandom().nextInt(1 << 20));
    }
}
