package io.matriarch.simulator.live;

import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Holds all free connections of a server. */
final class ConnectionExhaustion {

    /** More than a lab server allows. */
    private static final int MOST = 100;

    private final Lab lab;
    private final LabHost host;
    private final List<Connection> all = new ArrayList<>();

    ConnectionExhaustion(Lab lab, LabHost host) {
        this.lab = lab;
        this.host = host;
    }

    void take() {
        try {
            while (all.size() < MOST) {
                all.add(LiveClients.open(lab, host));
            }
        } catch (SQLException noneIsLeft) {
            // All connections are taken.
        }
    }

    void close() {
        for (var connection : all) {
            try {
                connection.close();
            } catch (SQLException broken) {
                // A broken connection is free too.
            }
        }
        all.clear();
    }
}
