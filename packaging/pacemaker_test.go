package packaging

import (
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
)

var outageRounds = flag.Int("rounds", 1, "how often BenchmarkOutages repeats each fault")

// monitorInterval is Futago's default. Pacemaker has none, and gets the same.
const monitorInterval = 10 * time.Second

// startPacemaker keeps every default timer. The containers share this machine's scheduler, so
// Corosync gets no real-time priority.
const startPacemaker = `
echo hacluster:x:501:501::/:/bin/false >>/etc/passwd
echo haclient:x:501: >>/etc/group
install -d -o hacluster -g haclient /var/log/pacemaker /var/lib/pacemaker/{,cib,cores,pengine,blackbox}
mkdir -p /etc/corosync /var/lib/corosync
cat >/etc/corosync/corosync.conf <<END
totem {
	version: 2
	cluster_name: p
}
system {
	sched_rr: no
	move_to_root_cgroup: no
}
quorum {
	provider: corosync_votequorum
	two_node: 1
}
nodelist {
	node {
		name: a
		nodeid: 1
		ring0_addr: 192.0.2.1
	}
	node {
		name: b
		nodeid: 2
		ring0_addr: 192.0.2.2
	}
}
END
systemctl enable --now corosync pacemaker
`

// pacemakerGroup is webGroup. Without a fence device, Pacemaker starts nothing unless fencing is off.
const pacemakerGroup = `
crm_attribute --name stonith-enabled --update false
cibadmin --replace --scope resources --xml-text '<resources><group id="web">
	<primitive id="nginx" class="systemd" type="nginx">
		<operations><op id="nginx-monitor" name="monitor" interval="%[1]s"/></operations>
	</primitive>
	<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
		<instance_attributes id="ip-params"><nvpair id="ip-ip" name="ip" value="192.0.2.20"/></instance_attributes>
		<operations><op id="ip-monitor" name="monitor" interval="%[1]s"/></operations>
	</primitive>
</group></resources>'
`

// contender is a cluster manager that runs the web server.
type contender struct {
	name  string
	start func(*bootedPair)
	// The scripts wait for a healthy pair, forget failures and moves, and move the group to a host.
	healthy, forget, move string
}

var contenders = []contender{
	{
		name: "Futago",
		start: func(p *bootedPair) {
			p.form()
			p.await("a", "futago groups set /web.yaml")
		},
		healthy: "futago status --groups; futago groups | grep -E '^web +running'",
		forget:  "futago groups clear web",
		move:    "futago groups move web --host ",
	},
	{
		name: "Pair",
		start: func(p *bootedPair) {
			p.form()
			p.addPair("web", "web1", "web2")
			p.once("a", setGroup(overlappingWeb))
		},
		healthy: "futago status --groups; futago what-if | grep -E '^node web. +web +to web.$'; " + mayOverlap,
		forget:  "futago groups clear web; sleep 14", // a booted host waits out the promises that it may have forgotten
		move:    "futago groups move web --host ",
	},
	{
		name: "Pacemaker",
		start: func(p *bootedPair) {
			p.onBoth(startPacemaker)
			p.await("a", pacemakerOnline)
			p.await("a", fmt.Sprintf(pacemakerGroup, monitorInterval))
		},
		healthy: pacemakerOnline + "; crm_resource --wait",
		forget:  "crm_resource --clear --resource web; crm_resource --cleanup",
		move:    "crm_resource --move --resource web --node ",
	},
}

const pacemakerOnline = "crm_mon -1 | grep -F 'Online: [ a b ]'"

var otherHost = map[string]string{"a": "b", "b": "a", "web1": "web2", "web2": "web1"}

// webFault happens to the host that runs the web server.
type webFault struct {
	name         string
	moves, fatal bool
	inject       func(p *bootedPair, c contender, host string)
}

var webFaults = []webFault{
	{name: "Planned move", moves: true, inject: func(p *bootedPair, c contender, host string) { p.await("a", c.move+otherHost[host]) }},
	{name: "Service crashes", inject: func(p *bootedPair, _ contender, host string) { p.await(host, "systemctl kill --signal=KILL nginx") }},
	{name: "Host crashes", moves: true, fatal: true, inject: func(p *bootedPair, _ contender, host string) { p.powerOff(host) }},
	{name: "Host hangs", moves: true, fatal: true, inject: func(p *bootedPair, _ contender, host string) {
		signalBelow(p.running[host].Process.Pid, syscall.SIGSTOP)
	}},
}

// signalBelow signals all descendants of a process.
func signalBelow(pid int, signal syscall.Signal) {
	for _, child := range lab.Children(pid) {
		_ = syscall.Kill(child, signal) // it may have exited
		signalBelow(child, signal)
	}
}

// powerOff pulls the cable first, because a host without power closes no connection.
func (p *bootedPair) powerOff(host string) {
	container := p.running[host]
	if container.ProcessState != nil {
		return
	}
	p.await("w", "ip link set port"+host+" down")
	signalBelow(container.Process.Pid, syscall.SIGKILL)
	_ = container.Wait()
}

// reset boots a host again. Its network namespace has outlived it, with the floating address.
func (p *bootedPair) reset(host string) {
	p.powerOff(host)
	p.await("w", "ip -n "+p.net+host+" addr flush to 192.0.2.20/31; ip link set port"+host+" up")
	p.boot(host)
}

// askWeb returns the host that answers a new connection, or "".
func askWeb(ctx context.Context) string {
	deadline := time.Now().Add(200 * time.Millisecond)
	conn, err := (&net.Dialer{Deadline: deadline}).DialContext(ctx, "tcp", "192.0.2.20:80")
	if err != nil {
		return ""
	}
	defer conn.Close()
	_ = conn.SetDeadline(deadline)
	_, _ = io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n") // a failure leaves the body empty
	response, _ := io.ReadAll(conn)
	_, body, _ := strings.Cut(string(response), "\r\n\r\n")
	return body
}

type webAnswer struct {
	host string
	at   time.Time
}

// browse asks the web server from beside the witness, until ctx ends.
func (p *bootedPair) browse(ctx context.Context, answers chan<- webAnswer) {
	defer close(answers)
	runtime.LockOSThread() // the thread ends with this goroutine
	namespace, err := os.Open("/run/netns/" + p.net + "w")
	if err == nil {
		defer namespace.Close()
		err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
	}
	if err != nil {
		p.t.Error(err)
		return
	}
	for ; ctx.Err() == nil; time.Sleep(requestPause) {
		host := askWeb(ctx)
		if host != "" {
			answers <- webAnswer{host, time.Now()}
		}
	}
}

const requestPause = 20 * time.Millisecond

// outage returns the longest time without an answer, from a fault until the service is steady again.
func (p *bootedPair) outage(c contender, f webFault) (longest time.Duration, faulty string) {
	const limit, steadyAnswers = time.Minute, 50
	ctx, cancel := context.WithTimeout(p.t.Context(), limit)
	defer cancel()
	answers := make(chan webAnswer, limit/requestPause)
	go p.browse(ctx, answers)
	last := <-answers
	faulty = last.host
	if faulty == "" {
		p.t.Fatalf("%s: want an answer before the fault", f.name)
	}
	f.inject(p, c, faulty)
	injected := time.Now()
	steady := 0
	for a := range answers {
		longest = max(longest, a.at.Sub(last.at))
		last = a
		steady++
		if a.at.Before(injected) || f.moves && a.host == faulty {
			steady = 0
		}
		if steady == steadyAnswers {
			return longest, faulty
		}
	}
	p.powerOff(faulty) // a hung host would not shut down
	p.t.Fatalf("%s: want the service back within %s", f.name, limit)
	return 0, ""
}

// measure returns the outages by the name of their fault.
func (c contender) measure(b *testing.B) map[string][]time.Duration {
	p := newBootedPair(b)
	p.onBoth("chmod a+r /etc/passwd /etc/group")
	c.start(p)
	outages := map[string][]time.Duration{}
	lost := ""
	for round := range *outageRounds {
		for _, f := range webFaults {
			if lost != "" {
				p.reset(lost)
				lost = ""
			}
			p.onBoth(c.healthy)
			p.await("a", c.forget+"; "+c.healthy)
			if !f.moves { // the rounds spread the crashes over the interval
				time.Sleep(monitorInterval * time.Duration(2*round+1) / time.Duration(2**outageRounds))
			}
			outage, faulty := p.outage(c, f)
			b.Logf("%s (host %s): %.2f s", f.name, faulty, outage.Seconds())
			outages[f.name] = append(outages[f.name], outage)
			if f.fatal {
				lost = faulty
			}
		}
	}
	for host := range p.running {
		p.powerOff(host)
	}
	return outages
}

// BenchmarkOutages gives Futago and Pacemaker the same service and faults. make bench-pacemaker runs it.
func BenchmarkOutages(b *testing.B) {
	if _, err := os.Stat("/usr/sbin/pacemakerd"); err != nil {
		b.Fatal("install the Debian packages pacemaker and pacemaker-cli-utils first")
	}
	results := make([]map[string][]time.Duration, len(contenders))
	for i, c := range contenders {
		b.Run(c.name, func(b *testing.B) { results[i] = c.measure(b) })
	}
	fmt.Fprintf(os.Stdout, "\n| No service for: median / maximum of %d | Futago | Futago on a pair, with may_overlap | Pacemaker without fencing |\n|---|---|---|---|\n", *outageRounds)
	for _, f := range webFaults {
		fmt.Fprintf(os.Stdout, "| %s | %s | %s | %s |\n", f.name, summary(results[0][f.name]), summary(results[1][f.name]), summary(results[2][f.name]))
	}
}

func summary(outages []time.Duration) string {
	n := len(outages)
	if n == 0 {
		return "not measured"
	}
	slices.Sort(outages)
	median := (outages[(n-1)/2] + outages[n/2]) / 2
	return fmt.Sprintf("%.2f / %.2f s", median.Seconds(), outages[n-1].Seconds())
}
