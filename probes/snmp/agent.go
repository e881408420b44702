package snmp

import (
	"context"
	"strings"

	"github.com/gosnmp/gosnmp"

	"github.com/futago/futago/internal/monitoring/device/snmpagent"
)

// Visit lets ask decide each request by the previous replies. It ignores Get and Walk.
func (p Probe) Visit(ctx context.Context, decode func(oid string, b []byte) (string, bool), ask func(snmpagent.Agent) error) error {
	return p.run(ctx, decode, func(c *session) error { return ask(agent{c}) })
}

type agent struct{ *session }

func (a agent) Get(oid string) (string, error) {
	found, err := a.get(oid)
	return found[""].Text, err
}

func (a agent) Walk(oid string) (map[string]string, error) {
	found, err := a.walk("." + oid + ".")
	rows := make(map[string]string, len(found))
	for index, v := range found {
		rows[index] = v.Text
	}
	return rows, err
}

func (a agent) After(oid string, count int) (variables []snmpagent.Variable, _ error) {
	list, _, err := a.next(oid, min(a.bulkSize(), uint32(max(count, 1)))) //nolint:gosec // positive
	for _, v := range list {
		if v.Type == gosnmp.EndOfMibView || len(variables) == count {
			break
		}
		variables = append(variables, snmpagent.Variable{OID: strings.TrimPrefix(v.Name, "."), Value: a.convert(v).Text})
	}
	return variables, err
}
