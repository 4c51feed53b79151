/* Builds the private network of a run on a real broker, and applies packet loss and delay to it. Each node and
 * client is a host with its own address (lan.h). */
#include "real/brokers/cluster/lan.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <sys/mount.h>
#include <unistd.h>

#include "models/base/check.h"
#include "real/brokers/cluster/internal.h"
#include "real/supervisor/supervisor.h"

#define SUBNET "10.77.0."
#define TOOL_PATIENCE_MS 60000
#define PROBE_PORT 1

static_assert(LIVE_ACTORS_MAX <= HOSTS_MAX, "each actor is a host");

static bool script_run(const struct lan *lan, const char *tool, const char *option, const char *script)
{
    g_autofree char *output = NULL;
    return sandbox_write(lan->log, "script", script) &&
           (program_run((const char *[]){tool, option, SANDBOX_HOME "/script", NULL}, "", TOOL_PATIENCE_MS, &output) ||
            live_fail(lan->log,
                      "%s failed: %.300s. crashq live needs the packages iproute2 and nftables, and the kernel's "
                      "modules veth, bridge and nf_tables",
                      tool, output));
}

void lan_enter(const struct lan *lan, uint32_t host)
{
    if (lan->is_virtual)
        host_enter(host == LAN_HUB ? HOST_HUB : host);
    else
        CHECK(setns(lan->spaces[host], CLONE_NEWNET) == 0);
}

/* Makes the present namespace that of this host. */
static void host_name(struct lan *lan, uint32_t host)
{
    lan->spaces[host] = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    g_snprintf(lan->address[host], sizeof lan->address[host], SUBNET "%u", host + 1);
}

/* With gso_max_segs 1, the bridge sees and loses single packets, as a wire does. The route selects CUBIC, the
 * congestion control of Linux's defaults and of the simulator, even if this machine prefers another one. */
static bool host_create(struct lan *lan, uint32_t host)
{
    if (unshare(CLONE_NEWNET) != 0)
        return live_fail(lan->log, "cannot create a network namespace: %s. Raise user.max_net_namespaces with sysctl",
                         g_strerror(errno));
    host_name(lan, host);
    g_autofree char *script =
        g_strdup_printf("link add eth0 gso_max_segs 1 type veth peer name port%u netns /proc/1/fd/%d\n"
                        "address add %s/24 dev eth0\nlink set lo up\nlink set eth0 up\n"
                        "route replace " SUBNET "0/24 dev eth0 congctl cubic\n",
                        host, lan->spaces[LAN_HUB], lan->address[host]);
    bool created = script_run(lan, "ip", "-batch", script);
    lan_enter(lan, LAN_HUB);
    return created;
}

/* With the module br_netfilter, each bridged packet would also pass the hooks of IP. The setting belongs to this
 * namespace, and does not exist without the module. */
static void bridge_skip_ip_hooks(void)
{
    FILE *setting = fopen("/proc/sys/net/bridge/bridge-nf-call-iptables", "r+e");
    if (setting != NULL) {
        fputs("0\n", setting);
        fclose(setting);
    }
}

static bool bridge_create(struct lan *lan)
{
    CHECK(getpid() == 1);
    g_autoptr(GString) script = g_string_new("link set lo up\nlink add hub up type bridge\n");
    host_name(lan, LAN_HUB);
    if (setns(lan->spaces[LAN_HUB], CLONE_NEWNET) != 0)
        return sandbox_forbidden(lan->log, "enter a network namespace");
    bridge_skip_ip_hooks();
    g_string_append_printf(script, "address add %s/24 dev hub\n", lan->address[LAN_HUB]);
    for (uint32_t host = 0; host < lan->hosts; host++) {
        if (!host_create(lan, host))
            return false;
        g_string_append_printf(script, "link set port%u master hub up\n", host);
    }
    return script_run(lan, "ip", "-batch", script->str);
}

bool lan_create(struct lan *lan, struct live_log *log, uint32_t hosts, bool is_virtual)
{
    CHECK(hosts <= LIVE_ACTORS_MAX);
    g_autoptr(GString) names = g_string_new("127.0.0.1 localhost\n");
    lan->log = log;
    lan->hosts = hosts;
    lan->is_virtual = is_virtual;
    if (!is_virtual && !bridge_create(lan))
        return false;
    for (uint32_t host = 0; host < hosts; host++) {
        if (is_virtual)
            inet_ntop(AF_INET, &(uint32_t){htonl(host_address(host))}, lan->address[host], sizeof lan->address[host]);
        g_string_append_printf(names, "%s host%u\n", lan->address[host], host + 1);
    }
    return sandbox_write(log, "hosts", names->str) &&
           (mount("hosts", "/etc/hosts", NULL, MS_BIND, NULL) == 0 ||
            live_fail(log, "cannot cover /etc/hosts in a namespace: %s", g_strerror(errno)));
}

/* One transaction replaces all rules. ARP passes, so that a sender never learns that its peer is unreachable. */
static bool losses_apply(const struct lan *lan)
{
    g_autoptr(GString) rules =
        g_string_new("table bridge faults\ndelete table bridge faults\n"
                     "table bridge faults {\nchain lanes {\ntype filter hook forward priority 0;\n");
    for (uint32_t from = 0; from < lan->hosts; from++)
        for (uint32_t to = 0; to < lan->hosts; to++) {
            int loss_ppm = (int)lan->lanes.at[from][to].loss_ppm;
            if (loss_ppm == 0)
                continue;
            g_string_append_printf(rules, "ip saddr %s ip daddr %s ", lan->address[from], lan->address[to]);
            if (loss_ppm < LIVE_PPM)
                g_string_append_printf(rules, "numgen random mod %d < %d ", LIVE_PPM, loss_ppm);
            g_string_append(rules, "drop\n");
        }
    return script_run(lan, "nft", "-f", g_string_append(rules, "}\n}\n")->str);
}

static void delay_append(struct lan *lan, GString *script, uint32_t from, uint32_t to, int64_t delay_ns)
{
    if (!lan->classes[to])
        g_string_append_printf(script, "qdisc add dev port%u root handle 1: htb\n", to);
    for (uint32_t host = 0; !lan->classes[to] && host < lan->hosts; host++)
        g_string_append_printf(
            script,
            "class add dev port%u parent 1: classid 1:%x htb rate 10gbit burst 1m cburst 1m quantum 1514\n"
            "filter add dev port%u parent 1: protocol ip prio 1 u32 match ip src %s flowid 1:%x\n",
            to, host + 1, to, lan->address[host], host + 1);
    lan->classes[to] = true;
    g_string_append_printf(
        script, "qdisc replace dev port%u parent 1:%x handle %x: netem limit 100000 delay %" G_GINT64_FORMAT "us\n", to,
        from + 1, from + 2, delay_ns / NS_PER_US);
}

bool lan_change(struct lan *lan, const struct lan_lanes *lanes)
{
    g_autoptr(GString) delays = g_string_new(NULL);
    bool losses = false;
    for (uint32_t from = 0; from < lan->hosts; from++)
        for (uint32_t to = 0; to < lan->hosts; to++) {
            struct lan_lane *lane = &lan->lanes.at[from][to], wanted = lanes->at[from][to];
            losses |= lane->loss_ppm != wanted.loss_ppm && !lan->is_virtual;
            if (lan->is_virtual && (lane->loss_ppm != wanted.loss_ppm || lane->delay_ns != wanted.delay_ns))
                host_lane_set(from, to, wanted.loss_ppm, wanted.delay_ns);
            else if (lane->delay_ns != wanted.delay_ns)
                delay_append(lan, delays, from, to, wanted.delay_ns);
            *lane = wanted;
        }
    return (!losses || losses_apply(lan)) && (delays->len == 0 || script_run(lan, "tc", "-batch", delays->str));
}

/* ss lists the sockets that it has closed. */
static bool sockets_destroy(const struct lan *lan, uint32_t host, const char *state, uint16_t port)
{
    g_autofree char *output = NULL;
    g_autofree char *filter = g_strdup_printf("dst " SUBNET "0/24 and not dst %s and sport %s :%u", lan->address[host],
                                              port != 0 ? "=" : ">", port);
    lan_enter(lan, host);
    bool ran =
        program_run((const char *[]){"ss", "-KHtn", "state", state, filter, NULL}, "", TOOL_PATIENCE_MS, &output);
    lan_enter(lan, LAN_HUB);
    return ran && strstr(output, SUBNET) != NULL;
}

bool lan_reset(const struct lan *lan, uint32_t host, uint16_t port)
{
    return lan->is_virtual ? host_reset(host, port) : sockets_destroy(lan, host, "established", port);
}

void lan_forget(const struct lan *lan, uint32_t host)
{
    sockets_destroy(lan, host, "connected", 0);
}

static struct sockaddr_in socket_address(const struct lan *lan, uint32_t host, uint16_t port)
{
    return (struct sockaddr_in){
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {inet_addr(lan->address[host])}};
}

/* -1: refused. */
static int host_connect(const struct lan *lan, uint32_t host, uint16_t port)
{
    struct sockaddr_in address = socket_address(lan, host, port);
    int end = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    setsockopt(end, SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){.tv_sec = 3}, sizeof(struct timeval));
    if (connect(end, (struct sockaddr *)&address, sizeof address) == 0)
        return end;
    close(end);
    return -1;
}

bool lan_accepts(const struct lan *lan, uint32_t host, uint16_t port)
{
    int end = host_connect(lan, host, port);
    return end >= 0 && close(end) == 0;
}

void lan_probe(struct lan *lan)
{
    g_autoptr(GString) delay = g_string_new(NULL);
    g_autofree char *output = NULL;
    struct sockaddr_in address = socket_address(lan, 0, PROBE_PORT);
    lan_enter(lan, 0);
    int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    lan_enter(lan, LAN_HUB);
    lan->log->resets = bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 1) == 0 &&
                       host_connect(lan, 0, PROBE_PORT) >= 0 && accept(listener, NULL, NULL) >= 0 &&
                       lan_reset(lan, 0, 0);
    delay_append(lan, delay, 0, 1, NS_PER_MS);
    lan->log->delays = program_run((const char *[]){"tc", "-batch", "-", NULL}, delay->str, TOOL_PATIENCE_MS, &output);
    lan->lanes.at[0][1].loss_ppm = 1;
    losses_apply(lan);
}
