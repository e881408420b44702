package demo

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/simulator"
	"github.com/futago/futago/internal/monitoring/discovery"
)

// The devices have consecutive addresses, and a port that needs no root.
const (
	firstDevice = 31
	portDevices = 1161
)

// startDevices plays five SNMP devices. It discovers three, and leaves two to the user.
func (d *demo) startDevices(ctx context.Context) error {
	if d.o.Rate <= 0 {
		return nil
	}
	for i, device := range []simulator.Device{
		{Model: simulator.Switch, Name: "core-sw", Neighbours: []string{"floor1-sw", "ups1", "floor2-sw"}, FanFailed: func() bool {
			_, err := os.Stat(d.path("fan-broken"))
			return err == nil
		}},
		{Model: simulator.Switch, Name: "floor1-sw", Neighbours: []string{"core-sw"}},
		{Model: simulator.UPS, Name: "ups1"},
		{Model: simulator.Switch, Name: "floor2-sw", Neighbours: []string{"core-sw", "files1"}},
		{Model: simulator.Server, Name: "files1"},
	} {
		c, err := new(net.ListenConfig).ListenPacket(ctx, "udp", fmt.Sprintf("%s.%d:%d", d.net, firstDevice+i, portDevices))
		if err != nil {
			return futago.Errorf(futago.CodeConflict, "the demo cannot simulate %s", device.Name).Wrap(err).WithAction("free the port, or pass --rate 0 for no devices")
		}
		context.AfterFunc(ctx, func() { _ = c.Close() })
		device.Community = "demo"
		d.parts.Go(func() error { return device.Serve(c) })
	}
	return retry(ctx, func() error { return d.ask(func(c *client.Client) error { return d.discover(ctx, c) }) })
}

func (d *demo) discover(ctx context.Context, c *client.Client) error {
	sensors := monitoring.Monitors.Path() + "/device-sensors"
	var m monitoring.Monitor
	if err := c.Get(ctx, sensors, nil, &m); futago.CodeOf(err) != futago.CodeNotFound {
		return err // a resumed demo keeps the user's changes
	}
	credential := monitoring.Credential{Name: "demo", SNMP: &monitoring.SNMPCredential{Port: portDevices, Community: "demo"}}
	if err := c.Do(ctx, http.MethodPut, monitoring.Credentials.Path()+"/demo", "", credential, nil); err != nil {
		return err
	}
	// The TCP ports of loopback addresses are those of the user's own machine.
	settings := discovery.ScanSettings{Ranges: []string{d.deviceRange(3)}, Credentials: []string{"demo"}, NoTCP: true, Scope: "OFFICE"}
	var s discovery.Scan
	if err := c.Do(ctx, http.MethodPost, discovery.ScansPath, "", settings, &s); err != nil {
		return err
	}
	scan := fmt.Sprint(discovery.ScansPath, "/", s.ID)
	if err := retry(ctx, func() error {
		if err := c.Get(ctx, scan, nil, &s); err != nil {
			return err
		} else if s.Open() {
			return futago.Errorf(futago.CodeUnavailable, "the devices are still being scanned")
		}
		return c.Do(ctx, http.MethodPost, scan+"/accept", "", discovery.ScanSelection{}, nil)
	}); err != nil {
		return err
	}
	if err := c.Get(ctx, sensors, nil, &m); futago.CodeOf(err) == futago.CodeNotFound {
		return nil // the user has removed it
	} else if err != nil {
		return err
	}
	if err := d.quickenRates(ctx); err != nil {
		return err
	}
	// A broken fan is to show at once.
	for _, name := range []string{"snmp-health", "snmp-switch"} {
		var dependency alert.Dependency
		path := alert.Dependencies.Path() + "/" + name
		if c.Get(ctx, path, nil, &dependency) == nil { // snmp-switch needs the right to ping
			dependency.Wait = new(futago.Duration)
			if err := c.Do(ctx, http.MethodPut, path, "", dependency, nil); err != nil {
				return err
			}
		}
	}
	m.Every = futago.Duration(2 * time.Second)
	return c.Do(ctx, http.MethodPut, sensors, "", m, nil)
}

func (d *demo) deviceRange(count int) string {
	return fmt.Sprintf("%s.%d-%d", d.net, firstDevice, firstDevice+count-1)
}

func (d *demo) explainDevices() string {
	if d.o.Rate <= 0 {
		return ""
	}
	return fmt.Sprintf(`Two simulated switches and a UPS are monitored, and two more devices wait to be found:
  %[1]s discover %[3]s --credential demo --no-tcp --dir %[2]s/b
  %[1]s discover accept --dir %[2]s/b
  touch %[2]s/fan-broken    # stops a fan of core-sw; a mail names it

`, d.exe, d.o.Dir, d.deviceRange(5))
}
