package balancer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/task"
)

// The names of the built-in alerts.
const (
	serverDown     = "real-server-down"
	serviceDown    = "virtual-service-down"
	serviceWarning = "virtual-service-warning"
)

var recoveries = map[string]string{
	serverDown:     "the real server is healthy or drained",
	serviceDown:    "the virtual service has a real server again",
	serviceWarning: "the virtual service has no warnings",
}

// alerts are the open alerts of virtual services.
type alerts map[alert.Subject]bool

func openAlerts(ctx context.Context, replica *task.Replica) (alerts, error) {
	live, err := alert.Live.Scan(ctx, replica.Records(), record.Range{})
	open := alerts{}
	for _, a := range live {
		if a.Source == alert.FromSystem && recoveries[a.Name] != "" && a.Open() {
			open[a.Subject] = true
		}
	}
	return open, err
}

// update returns the signals that a status causes. An alert stays as it is while its state is
// unknown, so a failover neither resolves nor repeats it.
func (open alerts) update(services []lb.Service) (signals []alert.Signal) {
	keep := map[alert.Subject]bool{}
	assess := func(s alert.Subject, failed, unknown bool, p alert.Priority, message string) {
		s.Source = alert.FromSystem
		keep[s] = failed || unknown
		if failed && !open[s] {
			open[s] = true
			signals = append(signals, alert.Signal{Subject: s, Priority: p, Message: message})
		}
	}
	for _, v := range services {
		if v.Stopped {
			continue
		}
		pending := v.Director == ""
		for _, s := range v.Servers {
			unknown := s.State == lb.Unknown || s.State == lb.Checking
			pending = pending || unknown
			assess(alert.Subject{Name: serverDown, Node: string(s.Node), Key: fmt.Sprintf("%s %s", v.Name, s.Address)}, s.State == lb.Unhealthy, unknown,
				alert.Warning, fmt.Sprintf("real server %s of %s is unhealthy: %s", s.Address, v.Name, s.Detail))
		}
		empty := !slices.ContainsFunc(v.Servers, serves)
		assess(alert.Subject{Name: serviceDown, Key: v.Name}, empty && !pending, empty,
			alert.Critical, fmt.Sprintf("virtual service %s (%s) has no available real server; see futago lb check %[1]s", v.Name, v.Selector))
		assess(alert.Subject{Name: serviceWarning, Key: v.Name}, len(v.Warnings) > 0, v.Director == "", alert.Warning, strings.Join(v.Warnings, "; "))
	}
	for s := range open {
		if kept, assessed := keep[s]; !assessed {
			delete(open, s)
			signals = append(signals, alert.Signal{Subject: s, Priority: alert.Removed, Message: "the virtual service or real server is stopped or removed"})
		} else if !kept {
			delete(open, s)
			signals = append(signals, alert.Signal{Subject: s, Priority: alert.OK, Message: recoveries[s.Name]})
		}
	}
	return signals
}

// serves reports whether a server other than the fallback receives new connections.
func serves(s lb.Server) bool { return s.Weight > 0 && s.State != lb.Fallback }
