package device

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
)

// WalkPath is the REST path that reads a page of a device's variables.
const WalkPath = "/api/v1/snmp/walk"

const (
	// MaxPage is the most variables in a page.
	MaxPage = 2000
	// pageTime ends a page early on a slow device, well within a request's timeout.
	pageTime = 3 * time.Second
)

// WalkRequest asks for the variables below an OID, or else for the variable itself.
type WalkRequest struct {
	Node  futago.FacilityID `json:"node"`
	OID   string            `json:"oid,omitempty" maxLength:"1000" doc:"Numeric, or with a name from a MIB. Default: all variables."`
	After string            `json:"after,omitempty" maxLength:"1000" pattern:"^[0-9]+(\\.[0-9]+)+$" doc:"The next of the previous page."`
	Limit int               `json:"limit,omitempty" minimum:"0" maximum:"2000" doc:"Default: 2000."`
}

// WalkPage is a part of a walk.
type WalkPage struct {
	Variables []snmpagent.Variable `json:"variables"`
	Next      string               `json:"next,omitempty" doc:"Set if there may be more."`
}

// Validate checks a request whose OID no longer has a name.
func (q WalkRequest) Validate() error {
	if root := strings.TrimPrefix(q.OID, "."); q.OID != "" && (!arcs.MatchString(root) || !strings.Contains(root, ".")) {
		return invalidf("oid: %.100q is not a valid OID, such as 1.3.6.1.2.1.1 or ifDescr", q.OID)
	}
	return nil
}

// Page serves a valid request.
func (q WalkRequest) Page(ctx context.Context, agent snmpagent.Agent) (page WalkPage, _ error) {
	root, limit := strings.TrimPrefix(q.OID, "."), cmp.Or(q.Limit, MaxPage)
	page.Variables = []snmpagent.Variable{}
	for last, end := cmp.Or(q.After, root, "1.0"), time.Now().Add(pageTime); ctx.Err() == nil; {
		if len(page.Variables) >= limit || len(page.Variables) > 0 && time.Now().After(end) {
			page.Next = last
			return page, nil
		}
		list, err := agent.After(last, limit-len(page.Variables))
		if err != nil {
			return page, err
		}
		for _, v := range list {
			if root != "" && !within(v.OID, root) {
				return q.finish(page, agent, root)
			} else if v.OID == last {
				return page, fmt.Errorf("the agent returned %s twice", v.OID)
			}
			page.Variables, last = append(page.Variables, v), v.OID
		}
		if len(list) == 0 {
			return q.finish(page, agent, root)
		}
	}
	return page, ctx.Err()
}

func (q WalkRequest) finish(page WalkPage, agent snmpagent.Agent, root string) (WalkPage, error) {
	if len(page.Variables) > 0 || q.After != "" || root == "" {
		return page, nil
	}
	text, err := agent.Get(root)
	if text != "" {
		page.Variables = append(page.Variables, snmpagent.Variable{OID: root, Value: text})
	}
	return page, err
}

// Remote is an agent behind a manager's [WalkPath].
type Remote func(WalkRequest) (WalkPage, error)

// Each visits the variables of a walk, page by page. It stops after maxVariables times ten,
// because an agent may loop.
func (r Remote) Each(oid string, visit func(snmpagent.Variable)) error {
	for after, count := "", 0; count < 10*maxVariables; {
		page, err := r(WalkRequest{OID: oid, After: after})
		for _, v := range page.Variables {
			visit(v)
		}
		after, count = page.Next, count+len(page.Variables)
		if err != nil || after == "" {
			return err
		}
	}
	return invalidf("the walk has more than %d variables", 10*maxVariables)
}

// Get implements [snmpagent.Agent].
func (r Remote) Get(oid string) (string, error) {
	page, err := r(WalkRequest{OID: oid, Limit: 1})
	if len(page.Variables) == 0 || page.Variables[0].OID != oid {
		return "", err
	}
	return page.Variables[0].Value, err
}

// Walk implements [snmpagent.Agent].
func (r Remote) Walk(oid string) (map[string]string, error) {
	rows := map[string]string{}
	return rows, r.Each(oid, func(v snmpagent.Variable) {
		if index, below := strings.CutPrefix(v.OID, oid+"."); below {
			rows[index] = v.Value
		}
	})
}

// After implements [snmpagent.Agent].
func (r Remote) After(oid string, count int) ([]snmpagent.Variable, error) {
	page, err := r(WalkRequest{After: oid, Limit: min(count, MaxPage)})
	return page.Variables, err
}
