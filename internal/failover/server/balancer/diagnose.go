package balancer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
)

// inspectionTime is how long a diagnosis waits for agents.
const inspectionTime = 6 * time.Second

// Diagnose follows the path of a packet through the services that a pattern selects. It has the
// real servers' agents inspect their hosts.
func (b *Balancer) Diagnose(ctx context.Context, replica *task.Replica, pattern string) ([]lb.Finding, error) {
	if err := b.Refresh(ctx, replica); err != nil {
		return nil, err
	}
	c := b.current()
	services, err := c.selected(pattern)
	if err != nil {
		return nil, err
	}
	request := time.Now().UnixNano()
	b.mu.Lock()
	for _, v := range services {
		b.requests[v.name] = request
	}
	b.mu.Unlock()
	b.replan()
	ctx, cancel := context.WithTimeout(ctx, inspectionTime)
	defer cancel()
	for {
		d := diagnosis{Balancer: b, config: c, request: request, findings: []lb.Finding{}}
		for _, v := range services {
			d.service(v)
		}
		if !d.waiting || ctx.Err() != nil {
			return d.findings, nil
		}
		task.Sleep(ctx, pollInterval)
	}
}

type diagnosis struct {
	*Balancer
	config   *config
	request  int64
	findings []lb.Finding
	waiting  bool // for an agent
}

func (d *diagnosis) add(service, subject string, findings ...lb.Finding) {
	for _, f := range findings {
		f.Service, f.Subject = service, subject
		d.findings = append(d.findings, f)
	}
}

func (d *diagnosis) service(v *service) {
	d.mu.Lock()
	st, problems := d.status(v), d.hosts[v.state.Host].problems
	d.mu.Unlock()
	d.add(v.name, "director", directorFindings(v, &st, problems)...)
	for _, s := range st.Servers {
		subject := strings.TrimSpace(fmt.Sprintf("%s %s", s.Address, s.Node))
		d.add(v.name, subject, serverFindings(v, s)...)
		d.add(v.name, subject, d.inspection(v, s)...)
	}
}

func directorFindings(v *service, st *lb.Service, problems map[string]string) (list []lb.Finding) {
	group, _, _ := strings.Cut(v.name, "/")
	switch {
	case st.Stopped:
		list = append(list, lb.Findf(lb.Failed, "group %s is stopped; run futago group start %[1]s", group))
	case st.Director == "":
		list = append(list, lb.Findf(lb.Failed, "no host runs the service: %s; see futago group why %s", cmp.Or(problems[group], "none reports it"), group))
	case problems[v.name] != "":
		list = append(list, lb.Findf(lb.Failed, "host %s: %s", st.Director, problems[v.name]))
	case problems[group] != "":
		list = append(list, lb.Findf(lb.Warning, "host %s: %s", st.Director, problems[group]))
	default:
		list = append(list, lb.Findf(lb.OK, "host %s has %s in its table, and has scheduled %d connections", st.Director, st.Selector, st.Total.Connections))
	}
	if a := v.def.Address; !a.IsUnspecified() && !slices.Contains(v.floating, a) {
		list = append(list, lb.Findf(lb.Warning, "%s is not a floating address of group %s; add an address resource, unless it reaches the director another way", a, group))
	}
	if mark := v.def.FirewallMark; mark != 0 && st.Director != "" && st.Total.Connections == 0 {
		list = append(list, lb.Findf(lb.Warning, "no packet with mark %d has arrived; both hosts need a prerouting rule that sets it", mark))
	}
	if st.Director != "" && !slices.ContainsFunc(st.Servers, serves) {
		list = append(list, lb.Findf(lb.Failed, "no real server is available"))
	}
	if v.def.Check.Type == "" {
		list = append(list, lb.Findf(lb.Warning, "there is no health check, so a dead real server keeps its traffic"))
	}
	for _, w := range st.Warnings {
		list = append(list, lb.Findf(lb.Warning, "%s", w))
	}
	return list
}

func serverFindings(v *service, s lb.Server) (list []lb.Finding) {
	switch {
	case s.Drain != nil:
		list = append(list, lb.Findf(lb.Warning, "drained by %s; run futago lb enable %s %s", s.Drain.By, v.name, s.Address))
	case s.State == lb.Unhealthy:
		list = append(list, lb.Findf(lb.Failed, "its health check fails: %s", s.Detail))
	case s.State == lb.Checking:
		list = append(list, lb.Findf(lb.Warning, "no health check has passed yet"))
	case s.State == lb.Healthy && s.Weight == 0, s.State == lb.Unchecked && s.Weight == 0:
		list = append(list, lb.Findf(lb.Warning, "its weight is 0"))
	case s.State != lb.Unknown:
		list = append(list, lb.Findf(lb.OK, "%s, with weight %d and %d active connections", s.State, s.Weight, s.Active))
	}
	if v.def.Forwarding == futago.ForwardNAT && s.Total.Connections > 0 && s.Total.PacketsOut == 0 {
		list = append(list, lb.Findf(lb.Failed, "it was sent %d connections, but no reply passed the director; route its replies through a floating address of the group", s.Total.Connections))
	}
	return list
}

// inspection returns what a server's agent found, or why there is nothing.
func (d *diagnosis) inspection(v *service, s lb.Server) (list []lb.Finding) {
	skipped := func(why string) []lb.Finding {
		return append(list, lb.Findf(lb.Warning, "its host was not inspected: %s", why))
	}
	node, known := d.config.nodes.Node(s.Node)
	onManager := v.pair.OfManagers() && slices.Contains(d.o.Directors(), s.Address.Addr())
	onDirector := onManager || v.directs(node, d.o.Directors())
	if v.def.Setup && onDirector {
		if v.def.Forwarding == futago.ForwardDR && !v.def.Address.IsUnspecified() {
			return nil // futago-groups sets it up, and reports a failure
		}
		list = append(list, lb.Findf(lb.Failed, "setup skips a director, unless the service has an address and forwarding: dr"))
	}
	switch {
	case !known:
		return skipped("no single node has this address")
	case node.Unmanaged || node.Platform != futago.PlatformLinux:
		return skipped("it is not a managed Linux node")
	}
	if p := d.o.Agents.Presence(s.Node); !p.Connected && !p.Expected {
		return skipped("no agent is connected; see futago agent list")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if in := d.inspections[lb.Target{Service: v.name, Server: s.Address}]; in.Request >= d.request {
		return append(list, in.Findings...)
	}
	d.waiting = true
	return skipped("its agent did not reply in time, or is too old")
}
