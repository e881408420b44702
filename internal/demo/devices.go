package demo

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device/simulator"
	"github.com/futago/futago/internal/monitoring/discovery"
)

// The devices have consecutive addresses, and a port that needs no root.
const (
	firstDevice = 31
	portDevices = 1161
)

const sensorsPath = "monitors/device-sensors"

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
	_, err := read[monitoring.Monitor](ctx, d, sensorsPath)
	if futago.CodeOf(err) != futago.CodeNotFound {
		return err // a resumed demo keeps the user's changes
	}
	if err := d.discover(ctx); err != nil {
		return err
	}
	if err := d.quickenRates(ctx); err != nil {
		return err
	}
	return d.quickenSensors(ctx)
}

// discover scans the first three devices, and accepts what it finds.
func (d *demo) discover(ctx context.Context) error {
	credential := monitoring.Credential{Name: "demo", SNMP: &monitoring.SNMPCredential{Port: portDevices, Community: "demo"}}
	if err := change(ctx, d, http.MethodPut, monitoring.Credentials.Plural+"/demo", credential); err != nil {
		return err
	}
	// The TCP ports of loopback addresses are those of the user's own machine.
	settings := discovery.ScanSettings{Ranges: []string{d.deviceRange(3)}, Credentials: []string{"demo"}, NoTCP: true, Scope: "OFFICE"}
	var started discovery.Scan
	if err := d.submit(ctx, http.MethodPost, "scans", settings, &started); err != nil {
		return err
	}
	path := fmt.Sprint("scans/", started.ID)
	err := d.retry(ctx, func() error {
		scan, err := read[discovery.Scan](ctx, d, path)
		if err == nil && scan.Open() {
			return futago.Errorf(futago.CodeUnavailable, "the devices are still being scanned")
		}
		return err
	})
	if err != nil {
		return err
	}
	return change(ctx, d, http.MethodPost, path+"/accept", discovery.ScanSelection{})
}

// quickenSensors makes a broken fan show at once.
func (d *demo) quickenSensors(ctx context.Context) error {
	for _, name := range []string{"snmp-health", "snmp-switch"} { // snmp-switch needs the right to ping
		err := edit(ctx, d, "dependencies/"+name, func(x *alert.Dependency) { x.Wait = new(futago.Duration) })
		if err != nil {
			return err
		}
	}
	return edit(ctx, d, sensorsPath, func(m *monitoring.Monitor) { m.Every = futago.Duration(2 * time.Second) })
}

func (d *demo) deviceRange(count int) string {
	return fmt.Sprintf("%s.%d-%d", d.net, firstDevice, firstDevice+count-1)
}
