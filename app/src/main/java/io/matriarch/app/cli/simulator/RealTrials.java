package io.matriarch.app.cli.simulator;

import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.trial.Trial;
import io.matriarch.simulator.trial.TrialRunner;
import java.util.function.Supplier;

/** Creates a trial runner for each thread. Public and without arguments, because each mutant loads it again. */
public final class RealTrials implements Supplier<TrialRunner> {

    @Override
    public TrialRunner get() {
        return new Trial(AkkaRuntime.create());
    }
}
