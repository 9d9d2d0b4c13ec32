package io.schism.nightly.internal.assess;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.ClientHarm;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The failures of all runs that have one cause, as the outputs of a campaign show them. Immutable.
 *
 * @param software the builds that had it
 * @param newHarm whether it has harmed a client in a way that no earlier campaign on its system saw
 * @param accepted whether only a baseline keeps it from counting
 * @param symptoms its anomalies, the most urgent first
 */
public record CauseView(String software, boolean newHarm, boolean accepted, List<Symptom> symptoms) {
    /**
     * The order of the rows: by section and label, then by harm, and then by how ordinary the needs are. Those of an
     * unshrunk schedule are not known.
     */
    static final Comparator<CauseView> ROW_ORDER = Comparator.comparing(CauseView::exposure)
            .thenComparing(CauseView::harm)
            .thenComparing(CauseView::finding, Finding.MOST_HARMFUL)
            .thenComparing(cause -> !cause.example().needs().shrunk() && !cause.lead().realTime)
            .thenComparing(cause -> cause.example().needs(), Needs.ORDINARY_FIRST)
            .thenComparing(cause -> !cause.lead().realTime)
            .thenComparing(CauseView::id);

    /**
     * One anomaly of a cause, with its most ordinary reproducer.
     *
     * @param also the less harmful anomalies that came with it
     * @param realTime whether a real-time run had this harm, and not only a search in lock-step
     * @param rate how often this campaign had it, or else which campaign had it last
     * @param link its schedule, or else a run's report, within the campaign's directory; empty if this campaign has none
     */
    public record Symptom(Sighting example, List<Anomaly> also, boolean realTime, String rate, String link) {
        String title() {
            return Diagnosis.title(example.anomaly());
        }

        String describeAlso() {
            return also.stream().map(Diagnosis::title).distinct().collect(Collectors.joining("; "));
        }

        public String seen() {
            return realTime ? "seen in real time" : "seen only in lock-step";
        }
    }

    /**
     * Describes the sightings that have {@linkplain Finding#group one cause}.
     *
     * @param newHarm the worst of its harm that no earlier campaign saw, which then leads the description
     * @param directory the directory of this campaign
     * @param runs the runs of this campaign
     */
    static CauseView of(List<Sighting> group, Optional<Sighting> newHarm, Path directory, List<CampaignRun> runs) {
        List<Sighting> shrunk = by(Sighting::gist, group).values().stream()
                .map(alike -> alike.get(0))
                .filter(each -> each.needs().shrunk())
                .toList();
        Map<Boolean, List<Sighting>> redundant = group.stream()
                .sorted(Sighting.BEST_EXAMPLE)
                .collect(Collectors.partitioningBy(each -> shrunk.stream().anyMatch(each::addsNothingTo)));
        List<Sighting> urgent = new ArrayList<>(newHarm.stream().toList());
        Stream.of(false, true)
                .flatMap(last -> redundant.getOrDefault(last, List.of()).stream())
                .filter(each -> !newHarm.equals(Optional.of(each)))
                .forEach(urgent::add);
        Anomaly leading = urgent.get(0).anomaly();
        return new CauseView(
                urgent.stream().map(Sighting::software).distinct().collect(Collectors.joining(", ")),
                newHarm.isPresent(),
                group.stream().allMatch(each -> each.status() == Status.ACCEPTED),
                by(Sighting::anomaly, urgent).values().stream()
                        .map(alike -> symptomOf(alike, group, directory, runs))
                        .sorted(Comparator.comparing((Symptom symptom) ->
                                        !symptom.example.anomaly().equals(leading))
                                .thenComparing(symptom -> symptom.example.harm()))
                        .toList());
    }

    private static Symptom symptomOf(
            List<Sighting> alike, List<Sighting> group, Path directory, List<CampaignRun> runs) {
        Sighting best = alike.get(0);
        List<Sighting> current =
                alike.stream().filter(each -> each.campaign().equals(directory)).toList();
        // The directory of a campaign may be copied without the earlier ones, so no link leaves it.
        String link = current.stream()
                .findFirst()
                .map(own -> own.finding()
                        .reproducer()
                        .map(Path::toString)
                        .orElseGet(() -> RunLinks.report(directory, own.run())))
                .orElse("");
        return new Symptom(
                best,
                alike.stream()
                        .flatMap(each -> each.finding().anomalies().stream().skip(1))
                        .distinct()
                        .filter(other -> group.stream().map(Sighting::anomaly).noneMatch(other::equals))
                        .toList(),
                group.stream().anyMatch(each -> each.realTime() && each.harm() == best.harm()),
                current.isEmpty() ? lastSeen(alike) : rate(current, runs),
                link);
    }

    private static String lastSeen(List<Sighting> earlier) {
        Sighting last =
                Collections.max(earlier, Comparator.comparing(each -> each.run().started()));
        return "not in this campaign; last seen in " + last.campaign().getFileName();
    }

    private static String rate(List<Sighting> sightings, List<CampaignRun> runs) {
        List<String> rates = new ArrayList<>();
        new TreeMap<>(by(each -> each.run().target(), sightings)).forEach((target, own) -> {
            long opportunities = runs.stream()
                    .filter(run -> run.target().equals(target) && (!run.regression() || run.hasFailure()))
                    .mapToLong(run -> run.exploration() ? CampaignMetrics.episodes(List.of(run)) : 1)
                    .sum();
            boolean searched = own.get(0).run().exploration();
            long occurrences = searched
                    ? own.stream().mapToLong(each -> each.finding().episodes()).sum()
                    : own.stream()
                            .map(each -> each.run().directory())
                            .distinct()
                            .count();
            rates.add(Formats.count(occurrences) + " of " + Formats.count(opportunities, searched ? "episode" : "run")
                    + " on " + target);
        });
        return String.join("; ", rates);
    }

    private static <K> Map<K, List<Sighting>> by(Function<Sighting, K> key, List<Sighting> sightings) {
        return sightings.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    }

    public Symptom lead() {
        return symptoms.get(0);
    }

    /** Returns the sighting that stands for all. */
    public Sighting example() {
        return lead().example;
    }

    public Finding finding() {
        return example().finding();
    }

    /** Returns the known bug, or else the anomaly of the most urgent symptom. */
    public String id() {
        return finding().explained() ? finding().bug() : finding().anomaly().id();
    }

    /** Returns the worst that it is known to do, which its symptoms may not have shown. */
    public ClientHarm harm() {
        return newHarm && !finding().anomaly().equals(Anomaly.NONLINEARIZABLE)
                ? example().harm()
                : example().risk();
    }

    public Sighting.Exposure exposure() {
        return example().exposure();
    }

    /** Says what its {@link #id} names. Early campaigns have not stored whether that is a bug. */
    String recognizedAs() {
        return finding().diagnosis().documented() ? "Documented behavior" : "Recognized as";
    }

    /** Returns the command that describes its known bug. */
    String detailsCommand() {
        return RunLinks.detailsCommand(id());
    }
}
