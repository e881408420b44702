package balancer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/task"
)

// The names of the built-in alerts.
const (
	serverDown     = "real-server-down"
	serviceDown    = "virtual-service-down"
	serviceWarning = "virtual-service-warning"
)

var recoveries = map[string]*fact.Kind{
	serverDown:     alertfact.ServerUp,
	serviceDown:    alertfact.ServiceUp,
	serviceWarning: alertfact.NoWarnings,
}

// alertNames are the keys of recoveries.
var alertNames = []string{serverDown, serviceDown, serviceWarning}

// updateAlerts follows a status. An alert stays as it is while its state is unknown, so a
// failover neither resolves nor repeats it.
func updateAlerts(alerts *task.Alerts, services []lb.Service) {
	assessed := map[alert.Subject]bool{}
	assess := func(s alert.Signal, failed, unknown bool) {
		assessed[s.Clipped()] = true
		if failed {
			alerts.Set(s)
		} else if !unknown && alerts.IsOpen(s.Subject) {
			alerts.Recover(s.Subject, recoveries[s.Name].New())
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
			down := alert.System(serverDown, fmt.Sprintf("%s %s", v.Name, s.Address), alert.Warning, nil)
			down.Node = string(s.Node)
			if s.State == lb.Unhealthy {
				down = down.Saying(alertfact.ServerDown.New(s.Address, v.Name, s.Detail))
			}
			assess(down, s.State == lb.Unhealthy, unknown)
		}
		empty := !slices.ContainsFunc(v.Servers, serves)
		assess(alert.System(serviceDown, v.Name, alert.Critical, alertfact.ServiceDown.New(v.Name, v.Selector)), empty && !pending, empty)
		warnings := fact.Sentence(strings.Join(v.Warnings, "; "))
		assess(alert.System(serviceWarning, v.Name, alert.Warning, warnings), warnings != nil, v.Director == "")
	}
	for _, name := range alertNames {
		for _, s := range alerts.Open(name) {
			if !assessed[s] {
				alerts.Retire(s, alertfact.ServiceRemoved.New())
			}
		}
	}
}

// serves reports whether a server other than the fallback receives new connections.
func serves(s lb.Server) bool { return s.Weight > 0 && s.State != lb.Fallback }
