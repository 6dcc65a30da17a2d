/** Sets up and checks etcd itself: its members, certificates and users. Start with EtcdSurvey, then EtcdPlanner. */
@NullMarked
package io.matriarch.orchestrator.etcdadmin;

import org.jspecify.annotations.NullMarked;
