// Package network has the words that all probes have for the same failures of a network.
package network

import (
	"errors"
	"net"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Cause is an error without the address, which the message around it names already.
func Cause(err error) error {
	if e, ok := errors.AsType[*net.OpError](err); ok {
		return e.Err
	}
	return err
}

// Silent is for what did not answer in time.
func Silent(what any, took time.Duration) error {
	return futago.Errorf(futago.CodeUnavailable, "%v did not answer within %s", what, Waited(took)).
		WithAction("check whether the host is up, and the network and firewalls on the way")
}

// Unreachable is for what this host does not get through to.
func Unreachable(what any, err error) error {
	return futago.Errorf(futago.CodeUnavailable, "%v cannot be reached", what).Wrap(Cause(err)).
		WithAction("check this host's links, routes and firewall")
}

// Refused is for a port at which nobody listens.
func Refused(what any) error {
	return futago.Errorf(futago.CodeUnavailable, "%v refuses connections", what).
		WithAction("start the service that should listen there")
}

// Waited rounds how long something was waited for: to tenths from a second, and otherwise to milliseconds.
func Waited(d time.Duration) time.Duration {
	if d < time.Second {
		return d.Round(time.Millisecond)
	}
	return d.Round(100 * time.Millisecond)
}
