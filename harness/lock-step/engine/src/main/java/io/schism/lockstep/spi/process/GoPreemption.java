package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.golang.GoSites;
import io.schism.lockstep.spi.golang.GoSites.Site;
import io.schism.lockstep.spi.golang.Goroutines;
import io.schism.lockstep.spi.golang.Goroutines.Goroutine;
import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Chooser;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parks the goroutines of a native server. Each arrival at a breakpoint costs as much as a small step, so a chooser
 * sees only the sites in its {@linkplain Chooser#scope scope}, and only the first arrival at each in a step. A process
 * in which nothing is to park has no breakpoints.
 */
public final class GoPreemption implements ThreadControl {
    private final SteppedProcess process;
    private final Programs programs;
    private final Map<String, Armed> armed = new HashMap<>();
    private final Map<Goroutine, String> parked = new LinkedHashMap<>();
    private final List<Stop> stops = new ArrayList<>();

    /** The sites of the latest {@link #scope}, by name. */
    private final Map<String, Site> inScope = new HashMap<>();

    /** The sites that have had an arrival since they were last offered. All others in scope have their breakpoints. */
    private final Set<String> visited = new HashSet<>();

    private Set<String> scope = Set.of();

    /** The chooser of this step; null unless it has a scope. */
    private @Nullable Chooser chooser;

    private @Nullable Goroutines goroutines;

    /** Reads the sites of programs. */
    public interface Programs {
        /** Returns the sites of an executable; empty if its goroutines cannot be parked. */
        Optional<GoSites> sitesOf(Path program) throws IOException;
    }

    private record Armed(int skip, List<Arrival> skipped) {}

    /** Creates the control of a process, which it leaves alone until a site is armed or offered. */
    public GoPreemption(SteppedProcess process, Programs programs) {
        this.process = process;
        this.programs = programs;
    }

    /** Uses only the name and the count of the trap, because sites have the same names in all builds. */
    @Override
    public boolean arm(String name, Trap trap) throws IOException {
        Optional<GoSites> sites = programs.sitesOf(process.executable());
        if (sites.isEmpty() || armed.containsKey(name)) {
            return false;
        }
        armed.put(name, new Armed(trap.skip(), new ArrayList<>()));
        watch(sites.get(), sites.get().find(name).stream().toList());
        return true;
    }

    @Override
    public void beginStep(@Nullable Chooser newChooser) throws IOException {
        chooser = newChooser == null || newChooser.scope().isEmpty() ? null : newChooser;
        Optional<GoSites> sites = chooser == null ? Optional.empty() : programs.sitesOf(process.executable());
        if (chooser == null || sites.isEmpty()) {
            return;
        }
        if (chooser.scope().equals(scope)) {
            // A large change has thousands of sites, of which a step visits few.
            visited.retainAll(inScope.keySet());
            watch(sites.get(), visited.stream().map(inScope::get).toList());
        } else {
            scope = chooser.scope();
            inScope.clear();
            for (String function : scope) {
                sites.get().inFunctionsNamed(function).forEach(site -> inScope.put(site.name(), site));
            }
            watch(sites.get(), inScope.values());
        }
        visited.clear();
    }

    @Override
    public boolean resume(String site) throws IOException {
        boolean any = armed.keySet().removeIf(name -> site.isEmpty() || site.equals(name));
        for (Goroutine goroutine : List.copyOf(parked.keySet())) {
            if (site.isEmpty() || site.equals(parked.get(goroutine))) {
                parked.remove(goroutine);
                goroutine.resume();
                any = true;
            }
        }
        return any;
    }

    @Override
    public List<String> parked() {
        return List.copyOf(parked.values());
    }

    @Override
    public List<Stop> takeStops() {
        List<Stop> taken = List.copyOf(stops);
        stops.clear();
        return taken;
    }

    private void watch(GoSites all, Collection<Site> sites) throws IOException {
        for (Site site : sites) {
            if (goroutines == null) {
                goroutines = new Goroutines(process, all, this::arrived);
            }
            goroutines.watch(site);
        }
    }

    private boolean arrived(Goroutine goroutine, Site site) throws IOException {
        Optional<Stop> stop = armed.containsKey(site.name()) ? checkTrap(goroutine, site) : askChooser(goroutine, site);
        if (stop.isPresent()) {
            armed.remove(site.name());
            parked.put(goroutine, site.name());
            stops.add(stop.get());
        }
        visited.add(site.name());
        if (goroutines != null && !armed.containsKey(site.name())) {
            goroutines.ignore(site);
        }
        return stop.isPresent();
    }

    private Optional<Stop> checkTrap(Goroutine goroutine, Site site) throws IOException {
        Armed trap = Objects.requireNonNull(armed.get(site.name()));
        Arrival arrival = arrivalOf(goroutine, site);
        if (trap.skipped().size() < trap.skip()) {
            trap.skipped().add(arrival);
            return Optional.empty();
        }
        return Optional.of(new Stop(site.name(), arrival, false, trap.skip(), trap.skipped()));
    }

    private Optional<Stop> askChooser(Goroutine goroutine, Site site) throws IOException {
        boolean offered = inScope.containsKey(site.name()) && !visited.contains(site.name());
        return chooser != null && offered && chooser.parksAt(site.name(), Preemption.WRITE)
                ? Optional.of(new Stop(site.name(), arrivalOf(goroutine, site), true, 0, List.of()))
                : Optional.empty();
    }

    private static Arrival arrivalOf(Goroutine goroutine, Site site) throws IOException {
        return new Arrival(site.name(), goroutine.stack(), site.context());
    }
}
