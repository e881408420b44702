package ocf

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// attributeAgents do their work through Pacemaker's node attributes or status.
var attributeAgents = []string{
	"ClusterMon", "NodeUtilization", "SysInfo", "azure-events", "azure-events-az", "ethmonitor", "lxd-info", "machine-info",
	"openstack-cinder-volume", "openstack-floating-ip", "openstack-info", "openstack-virtual-ip", "ovsmonitor", "pingd",
	"rabbitmq-cluster", "storage-mon",
}

// replicationParams has the promotable agents that also run as a single instance, with the
// parameters that make them call Pacemaker.
var replicationParams = map[string][]string{
	"pgsql":       {"rep_mode", "check_wal_receiver"},
	"mysql":       {"replication_user"},
	"db2":         nil,
	"SAPInstance": {"IS_ERS"},
}

// checkStandalone refuses a configuration that cannot work without Pacemaker.
func (m *Metadata) checkStandalone(agent string, params map[string]string) error {
	provider, name, _ := strings.Cut(Name(agent), ":")
	replication, standalone := replicationParams[name]
	promotable := slices.ContainsFunc(m.Actions, func(a action) bool { return a.Name == "promote" })
	switch {
	case provider == "pacemaker", slices.Contains(attributeAgents, name):
		return futago.Errorf(futago.CodeInvalid, "%s needs Pacemaker's tools, such as crm_attribute", agent)
	case promotable && !standalone:
		return futago.Errorf(futago.CodeInvalid, "%s needs Pacemaker to promote one of several instances", agent)
	}
	for _, key := range replication {
		if !isOff(params[key]) {
			return futago.Errorf(futago.CodeInvalid, "%s needs Pacemaker's tools, such as crm_attribute", "ocf.params."+key).WithAction("leave it out")
		}
	}
	return nil
}
