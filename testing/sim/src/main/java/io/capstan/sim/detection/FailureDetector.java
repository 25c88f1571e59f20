package io.capstan.sim.detection;

import io.capstan.membership.swim.SwimMessage;

/// The failure detectors that can be compared.
public enum FailureDetector {
    PHI("phi accrual") {
        @Override
        public DetectionScore run(DetectorConditions conditions) {
            return DetectorSimulation.<Boolean>run(
                    conditions,
                    (self, incarnation, now, random, output) ->
                            new PhiDetectorInstance(self, conditions.nodes(), now, output));
        }
    },
    SWIM("SWIM") {
        @Override
        public DetectionScore run(DetectorConditions conditions) {
            return swim(conditions, false);
        }
    },
    LIFEGUARD("SWIM, Lifeguard") {
        @Override
        public DetectionScore run(DetectorConditions conditions) {
            return swim(conditions, true);
        }
    };

    private final String title;

    FailureDetector(String title) {
        this.title = title;
    }

    public abstract DetectionScore run(DetectorConditions conditions);

    public String title() {
        return title;
    }

    private static DetectionScore swim(DetectorConditions conditions, boolean lifeguard) {
        return DetectorSimulation.<SwimMessage>run(
                conditions,
                (self, incarnation, now, random, output) ->
                        new SwimDetectorInstance(
                                self, incarnation, conditions.nodes(), lifeguard, random, output));
    }
}
