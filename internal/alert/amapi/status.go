package amapi

import (
	"runtime"
	"time"

	"github.com/futago/futago/internal/version"
)

// apiVersion is the release of Alertmanager whose API is served.
const apiVersion = "0.25.0"

// Status is what clients read to recognise an Alertmanager.
type Status struct {
	Cluster struct {
		Status string   `json:"status"`
		Peers  []string `json:"peers"`
	} `json:"cluster"`
	Config struct {
		Original string `json:"original"`
	} `json:"config"`
	Uptime      time.Time         `json:"uptime"`
	VersionInfo map[string]string `json:"versionInfo"`
}

// NewStatus describes a server that has neither Alertmanager's gossip nor its configuration file.
func NewStatus(started time.Time) Status {
	s := Status{Uptime: started, VersionInfo: map[string]string{
		"version": apiVersion, "branch": "Futago", "revision": version.Number, "goVersion": runtime.Version(), "buildUser": "", "buildDate": "",
	}}
	s.Cluster.Status = "disabled"
	s.Cluster.Peers = []string{}
	s.Config.Original = "# See futago route list.\nroute: {receiver: futago}\nreceivers: [{name: futago}]\n"
	return s
}
