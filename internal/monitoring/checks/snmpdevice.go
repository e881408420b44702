package checks

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/probes/snmp"
)

// snmpAccess returns a node's SNMP settings with their secrets in plain text.
func snmpAccess(n *futago.Node, keys resource.Keys) (futago.SNMPAccess, error) {
	opened, err := futago.Node{SNMP: cmp.Or(n.SNMP, &futago.SNMPAccess{})}.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) {
		plain, err := keys.Open(s)
		return futago.Secret(plain), err
	})
	if err != nil {
		return futago.SNMPAccess{}, fmt.Errorf("the node's SNMP secrets cannot be opened: %w", err)
	}
	return *opened.SNMP, nil
}

// visitSNMP returns a checker that lets ask query the node's SNMP agent.
func visitSNMP(n *futago.Node, keys resource.Keys, ask func(context.Context, snmpagent.Agent) (monitoring.Result, error)) monitoring.Checker {
	access, err := snmpAccess(n, keys)
	if err != nil {
		return monitoring.Constant(err)
	}
	text := snmpText("", charset.OfNode(n.Variables))
	decode := func(oid string, b []byte) (string, bool) {
		const hrPrinterDetectedErrorState = ".1.3.6.1.2.1.25.3.5.1.2." // a set of bits
		if oid == "."+device.SNMPEngineID || strings.HasPrefix(oid, hrPrinterDetectedErrorState) {
			return "", false
		}
		return text(oid, b)
	}
	return at(monitoring.Endpoint{}, n, 0, func(ctx context.Context, to netip.AddrPort) (r monitoring.Result, _ error) {
		err := snmp.Probe{Address: to.Addr(), Access: access}.Visit(ctx, decode, func(agent snmpagent.Agent) (err error) {
			r, err = ask(ctx, agent)
			return err
		})
		if err != nil {
			return snmpFailure(&access, err), nil
		}
		return r, nil
	})
}

// Device returns the checker of a table that device profiles serve. It calls profiles for each check.
func Device(reader *device.Reader, n *futago.Node, keys resource.Keys, profiles func(context.Context) (*device.Set, error)) monitoring.Checker {
	return visitSNMP(n, keys, func(ctx context.Context, agent snmpagent.Agent) (monitoring.Result, error) {
		set, err := profiles(ctx)
		if err != nil {
			return nil, futago.Errorf(futago.CodeInvalid, "the device profiles cannot be loaded").Wrap(err) // no data, not a failure
		}
		return reader.Read(ctx, set, agent, time.Now())
	})
}

// Walk reads a page of a node's variables. The request's OID is numeric.
func Walk(ctx context.Context, q device.WalkRequest, n *futago.Node, keys resource.Keys, timeout time.Duration) (page device.WalkPage, _ error) {
	problems := visitSNMP(n, keys, func(ctx context.Context, agent snmpagent.Agent) (_ monitoring.Result, err error) {
		page, err = q.Page(ctx, agent)
		return nil, err
	}).Run(ctx, timeout)
	if len(problems) > 0 {
		return page, futago.Errorf(futago.CodeConflict, "%s", problems[0].Message)
	}
	return page, nil
}
