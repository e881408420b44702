package monitoring

import (
	"fmt"
	"slices"
	"strings"
)

var _ = declare(Type{
	Name:           "windows_service",
	UsesWinRM:      true,
	OnWindowsAgent: true,
	Metrics:        []string{"running"},
	refine:         func(t *Type, c *Check) { t.remembers = c.WindowsService.Name == "" },
})

// WindowsService checks that a service is running.
type WindowsService struct {
	Name string `json:"name,omitempty" vars:"text" doc:"The service name, not its display name. Default: all automatic services."`
}

// Service is a Windows service, as WMI or the service manager reports it.
type Service struct {
	Name, State string
	ExitCode    int
	// OnDemand says that its start is delayed or triggered.
	OnDemand bool
}

// selfStopping are the beginnings of the names of automatic services that exit when they are idle.
const selfStopping = "bits cdpsvc cdpusersvc clr_optimization dosvc edgeupdate googleupdater gpsvc gupdate mapsbroker onesyncsvc " +
	"remoteregistry scardsvr shellhwdetection sppsvc stisvc tiledatamodelsvc trustedinstaller usosvc wbiosrvc wuauserv"

// failed reports whether the service ended with an error.
func (s Service) failed() bool {
	const neverStarted = 1077
	return s.ExitCode != 0 && s.ExitCode != neverStarted
}

func (s Service) stopsByDesign() bool {
	name := strings.ToLower(s.Name)
	return s.OnDemand || slices.ContainsFunc(strings.Fields(selfStopping), func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// Result judges the named service, or all automatic ones.
func (c *WindowsService) Result(services []Service) (r Result) {
	if c.Name != "" && len(services) == 0 {
		message := "service " + c.Name + " does not exist"
		if strings.Contains(c.Name, " ") {
			message += "; use its service name, such as Spooler, not its display name"
		}
		return Result{Item{Outcome: Absent, Message: message}.With("running", 0)}
	}
	for _, s := range services {
		item := Item{Outcome: Down, Message: "service " + s.Name + " is " + s.State}.With("running", 0)
		if s.failed() {
			item.Message += fmt.Sprint(" with error ", s.ExitCode)
		}
		switch {
		case s.State == "Running":
			item = Item{}.With("running", 1)
		case c.Name != "":
			item.Outcome = Absent
		case !s.failed() && s.stopsByDesign():
			item.Outcome, item.Message = "", item.Message+", and starts on demand"
		}
		if c.Name == "" {
			item.Key = s.Name
		}
		r = append(r, item)
	}
	return r
}
