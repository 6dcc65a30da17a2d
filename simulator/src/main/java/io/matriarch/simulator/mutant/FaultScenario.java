package io.matriarch.simulator.mutant;

import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.fault.ZoneLayout;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.trial.TrialSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** The faults and settings under which a planted bug shows. */
sealed interface FaultScenario {

    /** The plan of a seed. */
    FaultPlan plan(TrialSettings settings, long seed);

    /** The settings of its trials. */
    default TrialSettings settings(TrialSettings usual) {
        return usual;
    }

    /** The seeds of its trials, in the order in which they run. */
    default LongStream seeds(int count) {
        return LongStream.rangeClosed(1, count);
    }

    /** A profile of the simulator, by its name. */
    record Drawn(String profile) implements FaultScenario {

        @Override
        public TrialSettings settings(TrialSettings usual) {
            return usual.of(Profile.named(profile));
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            return settings.draw(Profile.named(profile), seed);
        }
    }

    /** A plan of the corpus, by its name. */
    record FromCorpus(String name) implements FaultScenario {

        private StoredPlan stored() {
            return Corpus.named(name).orElseThrow(() -> new IllegalArgumentException("the corpus has no " + name));
        }

        @Override
        public TrialSettings settings(TrialSettings usual) {
            return usual.of(stored());
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            return stored().plan();
        }

        /** A seed also draws the members' tags, so the plan's own seed is the most likely to show its bug. */
        @Override
        public LongStream seeds(int count) {
            return LongStream.concat(stored().seed().stream(), FaultScenario.super.seeds(count))
                    .distinct()
                    .limit(count);
        }
    }

    /** These faults, each at a random time within its range. */
    record Scripted(List<ScriptedFault> strikes) implements FaultScenario {

        public Scripted {
            strikes = List.copyOf(strikes);
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            var random = new RandomSource(seed).of("mutant strikes");
            var nodes = random.nextInt(settings.leastNodes(), settings.mostNodes() + 1);
            return new FaultPlan(
                    nodes,
                    strikes.stream().map(scripted -> scripted.draw(random)).toList());
        }

        /** One standby cannot acknowledge a failsafe request, so no primary continues without etcd. */
        Scripted withoutFailsafe() {
            return and(0.3, 0.3, 59, new Fault.CutFromOrchestrators(Target.STANDBY));
        }

        /** Adds a fault that starts between {@code fromSeconds} and {@code untilSeconds}. */
        Scripted and(double fromSeconds, double untilSeconds, double lastsSeconds, Fault fault) {
            var all = new ArrayList<>(strikes);
            all.add(new ScriptedFault(fromSeconds, untilSeconds, lastsSeconds, fault));
            return new Scripted(all);
        }
    }

    /** The same faults in quorum mode. */
    record InQuorumMode(FaultScenario faults) implements FaultScenario {

        @Override
        public TrialSettings settings(TrialSettings usual) {
            return faults.settings(usual.withBounds(usual.bounds().rto(), 0));
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            return faults.plan(settings, seed);
        }
    }

    /** The same faults in a cluster of that size. */
    record OfSize(int nodes, FaultScenario faults) implements FaultScenario {

        @Override
        public TrialSettings settings(TrialSettings usual) {
            return usual.with()
                    .leastNodes(nodes)
                    .mostNodes(nodes)
                    .workload(Workload.REMOTE_ONLY)
                    .build();
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            return faults.plan(settings, seed);
        }
    }

    /** The same faults with the last instance declared offline. */
    record WithOneOffline(FaultScenario faults) implements FaultScenario {

        @Override
        public TrialSettings settings(TrialSettings usual) {
            return faults.settings(usual);
        }

        @Override
        public FaultPlan plan(TrialSettings settings, long seed) {
            var plan = faults.plan(settings, seed);
            return plan.with()
                    .offline(1)
                    .zones(ZoneLayout.NONE)
                    .sync(SyncLayout.DEFAULT)
                    .build();
        }
    }

    static FaultScenario inQuorumMode(FaultScenario faults) {
        return new InQuorumMode(faults);
    }

    static FaultScenario drawn(String profile) {
        return new Drawn(profile);
    }

    static FaultScenario fromCorpus(String name) {
        return new FromCorpus(name);
    }

    static Scripted scripted(double fromSeconds, double untilSeconds, double lastsSeconds, Fault fault) {
        return new Scripted(List.of(new ScriptedFault(fromSeconds, untilSeconds, lastsSeconds, fault)));
    }
}
