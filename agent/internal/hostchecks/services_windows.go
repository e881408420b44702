package hostchecks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc/mgr"

	"github.com/futago/futago/internal/monitoring"
)

// services asks only for the rights to read, because protected services grant no others.
func services(c *monitoring.WindowsService) measurement {
	return func(context.Context) (monitoring.Result, error) {
		handle, err := windows.OpenSCManager(nil, nil, windows.SC_MANAGER_CONNECT|windows.SC_MANAGER_ENUMERATE_SERVICE)
		if err != nil {
			return nil, fmt.Errorf("cannot open the service manager: %w", err)
		}
		m, names := mgr.Mgr{Handle: handle}, []string{c.Name}
		defer func() { _ = m.Disconnect() }()
		if c.Name == "" {
			if names, err = m.ListServices(); err != nil {
				return nil, fmt.Errorf("cannot list the services: %w", err)
			}
		}
		var list []monitoring.Service
		var unread monitoring.Result
		for _, name := range names {
			switch s, automatic, err := readService(handle, name); {
			case errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST):
			case err != nil && c.Name != "":
				return nil, fmt.Errorf("cannot read service %s: %w", name, err)
			case err != nil: // it counts if it was seen running
				unread = append(unread, monitoring.Item{Key: name, Outcome: monitoring.Down, Message: fmt.Sprintf("cannot read service %s: %v", name, err)})
			case automatic || c.Name != "":
				list = append(list, s)
			}
		}
		return append(c.Result(list), unread...), nil
	}
}

func readService(manager windows.Handle, name string) (s monitoring.Service, automatic bool, _ error) {
	wide, err := windows.UTF16PtrFromString(name)
	if err != nil {
		return s, false, err
	}
	h, err := windows.OpenService(manager, wide, windows.SERVICE_QUERY_STATUS|windows.SERVICE_QUERY_CONFIG)
	if err != nil {
		return s, false, err
	}
	defer func() { _ = windows.CloseServiceHandle(h) }()
	const size = 8 << 10 // the documented maximum
	var status windows.SERVICE_STATUS
	var needed uint32
	buffer := unsafe.Pointer(new([size / 8]uint64))
	config := (*windows.QUERY_SERVICE_CONFIG)(buffer)
	if err := cmp.Or(windows.QueryServiceStatus(h, &status), windows.QueryServiceConfig(h, config, size, &needed)); err != nil {
		return s, false, err
	}
	automatic = config.StartType == windows.SERVICE_AUTO_START
	states := [...]string{"Unknown", "Stopped", "Start Pending", "Stop Pending", "Running", "Continue Pending", "Pause Pending", "Paused"}
	s = monitoring.Service{Name: name, State: states[int(status.CurrentState)%len(states)], ExitCode: int(status.Win32ExitCode)}
	for _, level := range []uint32{windows.SERVICE_CONFIG_DELAYED_AUTO_START_INFO, windows.SERVICE_CONFIG_TRIGGER_INFO} {
		// The one begins with a flag, and the other with a count.
		s.OnDemand = s.OnDemand || windows.QueryServiceConfig2(h, level, (*byte)(buffer), size, &needed) == nil && *(*uint32)(buffer) != 0
	}
	return s, automatic, nil
}
