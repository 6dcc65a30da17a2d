/*
 * The watchdog process: freezes PostgreSQL when its write deadline passes, thaws it when an agent moves that, and kills it if none does.
 *
 *     watchdog NAME SOCKET DATA VIGIL
 *
 * It behaves as io.matriarch.agent.deadman.Watchdog does, which hosts run where this program cannot; WatchdogConnection has the protocol.
 * NAME is that class's launcher, by which agents and scripts of every release recognize the process.
 *
 * The main thread touches no disk: it reads /proc, and the program is locked in memory where RLIMIT_MEMLOCK allows it.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define MILLISECOND INT64_C(1000000)
/* The agent goes first, because it knows the reason. */
#define GRACE (50 * MILLISECOND)
#define WHILE_FROZEN (50 * MILLISECOND)
#define BETWEEN_KILLS (2 * MILLISECOND)
/* A process that outlives SIGKILL for this long waits for a disk. */
#define FAST_KILLS_FOR (2000 * MILLISECOND)
#define BETWEEN_SCANS (200 * MILLISECOND)
#define FIRST_CONNECTION (10000 * MILLISECOND)
#define LONGEST_SLEEP (60000 * MILLISECOND)

enum { LONGEST_LINE = 100, MOST_AGENTS = 32, RESOLVER_STACK = 256 * 1024, EXIT_USAGE = 64 };

struct vigil {
    bool guards;
    int64_t deadline;
    int64_t freeze; /* how long after the deadline the server is killed */
};

struct agent {
    int socket;
    uint64_t number; /* 0: the slot is free */
    size_t length;
    char line[LONGEST_LINE];
};

struct process {
    pid_t pid;
    pid_t parent;
    char state;
    bool is_postgres;
};

struct scan {
    pid_t postmaster; /* 0: no process is left */
    bool any_runs;
    bool postgres_runs;
};

/* The end of an early freeze, which may have passed. That freeze ends by itself, and never in a kill. */
struct early_freeze {
    bool ordered;
    int64_t until;
};

static struct vigil vigil;
static struct early_freeze early;
static struct agent agents[MOST_AGENTS];
static uint64_t connections;
static uint64_t last_obeyed;
static bool may_be_frozen;
/* How many scans in a row have found every process stopped. The first can miss a child that was just forked. */
static int stopped_scans;
static bool killing;
static int64_t killing_since;
static DIR *proc;
/* The last scan may have missed a process, so finding none proves nothing. */
static bool scan_incomplete;

/* The data directory without links, as /proc names a working directory. */
static char home[PATH_MAX];
static pthread_mutex_t home_lock = PTHREAD_MUTEX_INITIALIZER;
static sem_t resolve_again;

/* The clock of Java's System.nanoTime. */
static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (int64_t) time.tv_sec * 1000 * MILLISECOND + time.tv_nsec;
}

static int64_t since(int64_t moment) {
    return (int64_t) ((uint64_t) now() - (uint64_t) moment);
}

/* --- The server's processes --- */

/* On a thread of its own, because the disk may stall. Repeated after each order: at first there may be no directory. */
static void *resolve_home(void *data) {
    char resolved[PATH_MAX];
    do {
        if (realpath(data, resolved) != NULL) {
            pthread_mutex_lock(&home_lock);
            memcpy(home, resolved, strlen(resolved) + 1);
            pthread_mutex_unlock(&home_lock);
        }
    } while (sem_wait(&resolve_again) == 0 || errno == EINTR);
    return NULL;
}

static bool works_in_home(pid_t pid) {
    char link[32];
    char directory[PATH_MAX];
    snprintf(link, sizeof link, "%d/cwd", pid);
    ssize_t length = readlinkat(dirfd(proc), link, directory, sizeof directory - 1);
    if (length < 0) {
        scan_incomplete |= errno == ENOMEM;
        return false;
    }
    directory[length] = '\0';
    pthread_mutex_lock(&home_lock);
    bool same = strcmp(directory, home) == 0;
    pthread_mutex_unlock(&home_lock);
    return same;
}

/* Whether it is a live process of the server. A user's shell in the data directory has a terminal. */
static bool read_server_process(pid_t pid, struct process *found) {
    char text[512];
    *found = (struct process){.pid = pid};
    if (!works_in_home(pid)) {
        return false;
    }
    snprintf(text, sizeof text, "%d/stat", pid);
    int file = openat(dirfd(proc), text, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        /* A host that is out of descriptors or memory must not keep its primary. */
        return errno != ENOENT && errno != ESRCH;
    }
    ssize_t length = read(file, text, sizeof text - 1);
    scan_incomplete |= length < 0 && errno != ESRCH;
    close(file);
    text[length < 0 ? 0 : length] = '\0';
    char *name = strchr(text, '(');
    char *name_end = strrchr(text, ')');
    int terminal = 0;
    if (name == NULL || name_end == NULL
        || sscanf(name_end + 1, " %c %d %*d %*d %d", &found->state, &found->parent, &terminal) != 3) {
        return false;
    }
    *name_end = '\0';
    found->is_postgres = strcmp(name + 1, "postgres") == 0;
    return found->state != 'Z' && found->state != 'X' && (terminal == 0 || found->is_postgres);
}

static const struct dirent *next_process(void) {
    errno = 0;
    const struct dirent *entry = readdir(proc);
    scan_incomplete |= entry == NULL && errno != 0;
    return entry;
}

/* Finds the server's processes, and sends each the signal unless that is 0. */
static struct scan scan_server(int signal_number) {
    struct scan scan = {0};
    bool has_topmost = false;
    scan_incomplete = false;
    rewinddir(proc);
    for (const struct dirent *entry = next_process(); entry != NULL; entry = next_process()) {
        struct process process;
        pid_t pid = (pid_t) strtol(entry->d_name, NULL, 10);
        if (pid <= 0 || !read_server_process(pid, &process)) {
            continue;
        }
        if (!has_topmost) {
            scan.postmaster = pid;
            has_topmost = !works_in_home(process.parent);
        }
        bool runs = process.state != 'T' && process.state != 't';
        scan.any_runs |= runs;
        scan.postgres_runs |= runs && process.is_postgres;
        if (signal_number != 0) {
            kill(pid, signal_number);
        }
    }
    return scan;
}

/* One step of killing the server; returns the time until the next. */
static int64_t continue_killing(void) {
    int64_t lasted = since(killing_since);
    struct scan scan = scan_server(SIGKILL);
    if (scan.postmaster == 0 && !scan_incomplete) {
        killing = false;
        stopped_scans = 0;
        /* Only now: the log may be on the disk that stalls. */
        fputs("watchdog: killed PostgreSQL because the agent did not extend its write deadline\n", stderr);
        return 0;
    }
    return lasted < FAST_KILLS_FOR ? BETWEEN_KILLS : BETWEEN_SCANS;
}

/* One step of freezing the server; returns the time until the next. */
static int64_t continue_freezing(struct scan scan) {
    bool is_first = !may_be_frozen;
    may_be_frozen = true;
    if (!scan.any_runs && !scan_incomplete) {
        stopped_scans += stopped_scans < 2 ? 1 : 0;
        return WHILE_FROZEN;
    }
    stopped_scans = 0;
    /* The postmaster goes first, because it forks. A process that waits for a disk stops when that wait ends. */
    kill(scan.postmaster, SIGSTOP);
    scan_server(SIGSTOP);
    return is_first ? BETWEEN_KILLS : WHILE_FROZEN;
}

/* The same before the deadline, which it must not sleep through. */
static int64_t continue_freezing_early(void) {
    struct scan scan = scan_server(0);
    int64_t next = scan.postmaster == 0 ? WHILE_FROZEN : continue_freezing(scan);
    stopped_scans = 0;
    int64_t left = vigil.guards ? -since(vigil.deadline) : next;
    return left < 0 ? 0 : left < next ? left : next;
}

/* Returns whether every process was reached. */
static bool thaw(void) {
    stopped_scans = 0;
    if (may_be_frozen) {
        scan_server(SIGCONT);
        may_be_frozen = scan_incomplete;
    }
    return !may_be_frozen;
}

/* Follows WatchdogRule. Returns the time until it has to be called again, or -1 if there is nothing to guard. */
static int64_t enforce_deadline(void) {
    if (killing) {
        return continue_killing();
    }
    if (!vigil.guards || since(vigil.deadline) < 0) {
        if (early.ordered && since(early.until) < 0) {
            return continue_freezing_early();
        }
        if (!thaw()) {
            return BETWEEN_KILLS;
        }
        int64_t left = -since(vigil.deadline);
        return !vigil.guards ? -1 : left < 0 ? 0 : left < LONGEST_SLEEP ? left : LONGEST_SLEEP;
    }
    struct scan scan = scan_server(0);
    if (scan.postmaster == 0) {
        return scan_incomplete ? BETWEEN_KILLS : -1;
    }
    bool continued = stopped_scans > 1 && scan.postgres_runs;
    if (!continued && since(vigil.deadline) - GRACE < vigil.freeze) {
        return continue_freezing(scan);
    }
    /* All stop first, because the postmaster's death ends every wait for standbys. */
    kill(scan.postmaster, SIGSTOP);
    scan_server(SIGSTOP);
    killing = true;
    killing_since = now();
    return 0;
}

/* --- The protocol --- */

/* Returns what follows the number, or NULL if there is none. */
static const char *parse_number(const char *text, int64_t *number) {
    char *end = NULL;
    errno = 0;
    *number = strtoll(text, &end, 10);
    return errno != 0 || end == text ? NULL : end;
}

static bool parse_vigil(const char *text, struct vigil *parsed) {
    *parsed = (struct vigil){.guards = strncmp(text, "guard ", strlen("guard ")) == 0};
    if (!parsed->guards) {
        return strcmp(text, "rest") == 0;
    }
    const char *rest = parse_number(text + strlen("guard "), &parsed->deadline);
    if (rest != NULL && *rest == ' ') {
        rest = parse_number(rest + 1, &parsed->freeze);
    }
    return rest != NULL && *rest == '\0';
}

/* Cuts " frozen UNTIL" off the order, if it has that. */
static bool parse_early_freeze(char *order, struct early_freeze *parsed) {
    char *found = strstr(order, " frozen ");
    *parsed = (struct early_freeze){.ordered = found != NULL};
    if (found == NULL) {
        return true;
    }
    *found = '\0';
    const char *rest = parse_number(found + strlen(" frozen "), &parsed->until);
    return rest != NULL && *rest == '\0';
}

/* Never waits: an agent whose socket is full is disconnected. */
static bool send_vigil(const struct agent *agent, const char *prefix, int64_t number) {
    char line[LONGEST_LINE];
    char freeze[24] = "";
    if (vigil.freeze != 0) {
        snprintf(freeze, sizeof freeze, " %" PRId64, vigil.freeze);
    }
    int length = vigil.guards
                         ? snprintf(line, sizeof line, "%s%" PRId64 " guard %" PRId64 "%s\n", prefix, number, vigil.deadline, freeze)
                         : snprintf(line, sizeof line, "%s%" PRId64 " rest\n", prefix, number);
    return send(agent->socket, line, (size_t) length, MSG_NOSIGNAL) == length;
}

/* Once a later agent has given an order, what an earlier one has left in its socket is outdated. */
static bool obey(const struct agent *agent, char *order) {
    int64_t number = 0;
    struct vigil next;
    struct early_freeze next_early;
    if (!parse_early_freeze(order, &next_early)) {
        return false;
    }
    const char *rest = parse_number(order, &number);
    if (rest == NULL || *rest != ' ' || !parse_vigil(rest + 1, &next) || agent->number < last_obeyed) {
        return false;
    }
    last_obeyed = agent->number;
    vigil = next;
    /* A watchdog before this one may have begun the freeze that this order ends. */
    may_be_frozen |= next_early.ordered && (!early.ordered || early.until != next_early.until);
    early = next_early;
    /* The agent has seen that no process is left, so what runs from now on is another server. */
    killing = killing && vigil.guards;
    int pending = 0;
    if (sem_getvalue(&resolve_again, &pending) == 0 && pending == 0) {
        sem_post(&resolve_again);
    }
    return send_vigil(agent, "", number);
}

/* Returns whether the connection stays open. */
static bool receive_orders(struct agent *agent) {
    char received[4096];
    ssize_t length = read(agent->socket, received, sizeof received);
    if (length < 0) {
        return errno == EAGAIN || errno == EINTR;
    }
    for (ssize_t i = 0; i < length; i++) {
        if (agent->length == LONGEST_LINE) {
            return false;
        }
        bool complete = received[i] == '\n';
        agent->line[agent->length++] = complete ? '\0' : received[i];
        if (complete) {
            agent->length = 0;
            if (!obey(agent, agent->line)) {
                return false;
            }
        }
    }
    return length > 0;
}

static void disconnect(struct agent *agent) {
    close(agent->socket);
    agent->number = 0;
}

static void accept_agent(int listener, struct agent *slot) {
    int accepted = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (accepted < 0) {
        /* Out of descriptors: the listener stays readable, and the loop would spin. */
        usleep((useconds_t) (BETWEEN_KILLS / 1000));
        return;
    }
    *slot = (struct agent){.socket = accepted, .number = ++connections};
    if (!send_vigil(slot, "deadman 1 ", getpid())) {
        disconnect(slot);
    }
}

/* Waits for the agents, for at most the timeout. */
static void serve(int listener, int64_t timeout) {
    struct pollfd polled[MOST_AGENTS + 1];
    struct agent *free_slot = NULL;
    for (int i = 0; i < MOST_AGENTS; i++) {
        polled[i] = (struct pollfd){.fd = agents[i].number == 0 ? -1 : agents[i].socket, .events = POLLIN};
        free_slot = agents[i].number == 0 ? &agents[i] : free_slot;
    }
    polled[MOST_AGENTS] = (struct pollfd){.fd = free_slot == NULL ? -1 : listener, .events = POLLIN};
    if (poll(polled, MOST_AGENTS + 1, (int) ((timeout + MILLISECOND - 1) / MILLISECOND)) <= 0) {
        return;
    }
    for (int i = 0; i < MOST_AGENTS; i++) {
        if (polled[i].revents != 0 && !receive_orders(&agents[i])) {
            disconnect(&agents[i]);
        }
    }
    if (free_slot != NULL && polled[MOST_AGENTS].revents != 0) {
        accept_agent(listener, free_slot);
    }
}

static bool has_agent(void) {
    for (int i = 0; i < MOST_AGENTS; i++) {
        if (agents[i].number != 0) {
            return true;
        }
    }
    return false;
}

/* --- The process --- */

static void require(bool succeeded, const char *action) {
    if (!succeeded) {
        fprintf(stderr, "watchdog: cannot %s: %s\n", action, strerror(errno));
        exit(EXIT_FAILURE);
    }
}

static int listen_at(const char *path) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    errno = ENAMETOOLONG;
    require(strlen(path) < sizeof address.sun_path, "name its socket");
    memcpy(address.sun_path, path, strlen(path));
    unlink(path);
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    require(listener >= 0, "create its socket");
    require(bind(listener, (const struct sockaddr *) &address, sizeof address) == 0, "bind its socket");
    require(listen(listener, MOST_AGENTS) == 0, "listen on its socket");
    return listener;
}

static void start_resolver(char *data) {
    pthread_attr_t attributes;
    pthread_t thread;
    snprintf(home, sizeof home, "%s", data);
    require(sem_init(&resolve_again, 0, 0) == 0, "create a semaphore");
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, RESOLVER_STACK);
    errno = pthread_create(&thread, &attributes, resolve_home, data);
    require(errno == 0, "start a thread");
}

/* Runs until there is nothing to guard and no agent. */
int main(int count, char **arguments) {
    if (count != 5 || !parse_vigil(arguments[4], &vigil)) {
        fputs("usage: watchdog NAME SOCKET DATA VIGIL\n", stderr);
        return EXIT_USAGE;
    }
    int64_t started = now();
    proc = opendir("/proc");
    require(proc != NULL, "open /proc");
    start_resolver(arguments[3]);
    int listener = listen_at(arguments[2]);
    /* Without the privilege it works all the same, unless its pages are evicted while the disk stalls. */
    (void) mlockall(MCL_CURRENT);
    for (;;) {
        int64_t timeout = enforce_deadline();
        bool awaits_first_agent = connections == 0 && since(started) < FIRST_CONNECTION;
        if (timeout < 0 && !awaits_first_agent && !has_agent()) {
            break;
        }
        /* After the deadline, any server that appears is killed too. */
        serve(listener, timeout >= 0 ? timeout : vigil.guards || awaits_first_agent ? BETWEEN_SCANS : LONGEST_SLEEP);
    }
    unlink(arguments[2]);
    return EXIT_SUCCESS;
}
