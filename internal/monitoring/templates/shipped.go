// Package templates holds the built-in sets of monitors.
package templates

import (
	"embed"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/yamljson"
)

//go:embed *.yaml
var files embed.FS

// Monitors returns a template's monitors for a node or scope.
func Monitors(name string, on futago.FacilityID) ([]monitoring.Monitor, error) {
	doc, err := files.ReadFile(name + ".yaml")
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "template %q does not exist", name).WithAction("use linux-host, windows-host, snmp-switch, snmp-health or web-site")
	}
	list, err := yamljson.Read[monitoring.Monitor](doc)
	for i := range list {
		list[i].On = on
	}
	return list, err
}

// hostAlerts name, for each template of a host, the alert that says that the host is down.
var hostAlerts = map[string]string{"linux-host": monitoring.AgentConnection, "windows-host": "windows-connection", "snmp-switch": "switch-ping", "snmp-health": "device-system"}

// Dependencies returns the dependency, if any, by which a host that is down withholds its other alerts.
func Dependencies(name string, on futago.FacilityID) []alert.Dependency {
	if hostAlerts[name] == "" {
		return nil
	}
	hosts := []futago.FacilityID{on}
	return []alert.Dependency{{Name: name, On: hosts, Parents: hosts, Alerts: []string{hostAlerts[name]}}}
}
