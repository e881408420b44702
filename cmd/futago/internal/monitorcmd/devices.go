package monitorcmd

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/device/snmpagent"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/text/aligned"
)

type ProfilesCmd struct {
	cli.KindCmd[device.Profile]
	Shipped profileShippedCmd `cmd:"" help:"List the profiles that come with Futago, or print one."`
	Test    profileTestCmd    `cmd:"" help:"Show what the profiles read from a node, or only those in a file, without storing anything."`
}

type profileShippedCmd struct {
	Name string `arg:"" optional:"" help:"Print this one as YAML, to change it and set it in its place."`
}

// Run lists or prints.
func (c *profileShippedCmd) Run(e *cli.Env) error {
	all := device.Shipped()
	if c.Name == "" {
		return e.Print(all, func(t *aligned.Writer) {
			cli.Row(t, "PROFILE", "TABLES", "DESCRIPTION")
			for _, p := range all {
				cli.Row(t, p.Name, strings.Join(p.Covers(), ", "), p.Description)
			}
		})
	}
	i := slices.IndexFunc(all, func(p *device.Profile) bool { return p.Name == c.Name })
	if i < 0 {
		return futago.Errorf(futago.CodeNotFound, "no shipped profile is named %q", c.Name).WithAction("see futago profile shipped")
	}
	return e.Print(all[i], func(t *aligned.Writer) {
		_ = yamljson.Write(t, all[i:i+1]) // Flush reports write errors
	})
}

type profileTestCmd struct {
	Node futago.FacilityID `arg:"" help:"The device."`
	File string            `arg:"" optional:"" help:"YAML or JSON, with --- between documents. - is standard input."`
}

// profileReading is what one table gives.
type profileReading struct {
	Table    string               `json:"table"`
	Profiles []string             `json:"profiles"`
	Items    []monitoring.Verdict `json:"items"`
}

// Run reads each table once. The profiles run here, and the manager relays their requests.
func (c *profileTestCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]profileReading) error {
		set, tables, err := c.profiles(e, cl)
		if err != nil {
			return err
		}
		for _, table := range tables {
			reader := device.Reader{Table: table, AllStates: table == device.Sensors}
			result, err := reader.Read(e.Ctx, set, remoteAgent(e, cl, c.Node), time.Now())
			if err != nil {
				return err
			}
			policy := monitoring.NewPolicy(&monitoring.Monitor{SNMP: &monitoring.SNMP{Table: table}})
			*out = append(*out, profileReading{table, reader.Profiles(), policy.Judge(result.Bounded())})
		}
		return nil
	}, func(t *aligned.Writer, readings []profileReading) {
		cli.Row(t, "TABLE", "PROFILES", "KEY", "VERDICT", "RESULT")
		for _, r := range readings {
			for _, v := range r.Items {
				cli.Row(t, r.Table, cli.Dash(strings.Join(r.Profiles, ",")), cli.Printable(cli.Dash(v.Key)), v.Priority, cli.Printable(strings.TrimSpace(v.Measurements()+"  "+v.Message)))
			}
		}
	})
}

// profiles returns the set to test, and the tables that it covers.
func (c *profileTestCmd) profiles(e *cli.Env, cl *client.Client) (set *device.Set, tables []string, err error) {
	var modules []mib.Module
	var list []device.Profile
	if err := cl.Get(e.Ctx, mib.Modules.Path(), nil, &modules); err != nil {
		return nil, nil, err
	}
	names := mib.NewTable(modules)
	resolve := names.Resolve
	defer func() {
		if set != nil {
			set.Use(device.NewMIBs(list, names))
		}
	}()
	if c.File == "" {
		if err := cl.Get(e.Ctx, device.Profiles.Path(), nil, &list); err != nil {
			return nil, nil, err
		}
		set, err = device.NewSet(list, resolve)
		return set, device.Tables, err
	}
	file, err := cli.ReadFile(c.File)
	if err != nil {
		return nil, nil, err
	}
	if list, err = yamljson.Read[device.Profile](file); err == nil {
		set, err = device.Only(list, resolve)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", c.File, err)
	}
	tables = slices.DeleteFunc(slices.Clone(device.Tables), func(table string) bool {
		return !slices.ContainsFunc(list, func(p device.Profile) bool { return slices.Contains(p.Covers(), table) })
	})
	if len(tables) == 0 {
		return nil, nil, futago.Errorf(futago.CodeInvalid, "there is no profile in %s", c.File).WithAction("see futago profile set --help")
	}
	return set, tables, nil
}

func remoteAgent(e *cli.Env, cl *client.Client, node futago.FacilityID) device.Remote {
	return func(q device.WalkRequest) (page device.WalkPage, err error) {
		q.Node = node
		err = cl.Do(e.Ctx, http.MethodPost, device.WalkPath, cli.NewKey(), q, &page)
		return page, err
	}
}

type SNMPCmd struct {
	Walk snmpWalkCmd `cmd:"" help:"Print a node's SNMP variables, read by the leader with the node's settings."`
}

type snmpWalkCmd struct {
	Node futago.FacilityID `arg:"" help:"The device."`
	OID  string            `arg:"" name:"oid" optional:"" help:"Only this subtree or variable, numeric or with a name from a MIB."`
}

// Run prints what was read before any error.
func (c *snmpWalkCmd) Run(e *cli.Env) error {
	var failure error
	err := cli.Call(e, func(cl *client.Client, out *[]snmpagent.Variable) error {
		failure = remoteAgent(e, cl, c.Node).Each(c.OID, func(v snmpagent.Variable) { *out = append(*out, v) })
		if len(*out) > 0 {
			return nil
		} else if failure != nil {
			return failure
		}
		return futago.Errorf(futago.CodeNotFound, "the SNMP agent of %s has no variables there", c.Node)
	}, func(t *aligned.Writer, list []snmpagent.Variable) {
		for _, v := range list {
			line := v.OID + " = " + cli.Printable(v.Value)
			if v.Label != "" {
				line += "  # " + cli.Printable(v.Label)
			}
			cli.Row(t, line)
		}
	})
	if err != nil {
		return err
	}
	return failure
}
