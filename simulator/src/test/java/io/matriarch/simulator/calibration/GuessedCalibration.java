package io.matriarch.simulator.calibration;

/** Timings for tests, which do not change when the shipped ones are measured again. */
public final class GuessedCalibration {

    private GuessedCalibration() {}

    public static Calibration guessed() {
        return new Calibration(
                "guessed",
                Delay.ofMillis(0.2, 2),
                Delay.ofMillis(1, 8),
                Delay.ofMillis(45, 120),
                Delay.ofMillis(110, 400),
                Delay.ofMillis(10, 50),
                Delay.ofMillis(150, 600),
                Delay.ofMillis(1_500, 4_000),
                Delay.ofMillis(900, 2_000),
                Delay.ofMillis(1_200, 4_000),
                Delay.ofMillis(800, 2_500),
                Delay.ofMillis(15, 60),
                Delay.ofMillis(15, 80),
                Delay.ofMillis(3, 20),
                Delay.ofMillis(2, 20),
                Delay.ofMillis(2, 20),
                Delay.ofMillis(250, 900),
                Delay.ofMillis(700, 1_800),
                Delay.ofMillis(2, 15));
    }
}
