package monitorcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/human"
)

type DiscoverCmd struct {
	Scan   discoverScanCmd   `cmd:"" default:"withargs" help:"Scan ranges and show the proposal. Nothing changes yet."`
	Accept discoverAcceptCmd `cmd:"" help:"Store what a scan proposes."`
	Show   discoverShowCmd   `cmd:"" help:"Show what a scan proposes now."`
	List   discoverListCmd   `cmd:"" help:"List the recent scans."`
	Stop   discoverStopCmd   `cmd:"" help:"Stop a scan. Its findings so far stay."`
}

type discoverScanCmd struct {
	Ranges     []string          `arg:"" name:"range" help:"192.0.2.0/24, 192.0.2.7 or 192.0.2.10-50. With @RELAY, that relay probes it."`
	Via        futago.FacilityID `placeholder:"RELAY" help:"Node or scope whose agent probes the ranges that name no relay."`
	Credential []string          `placeholder:"NAME" help:"SNMP credentials to try, in order. Default: the community public."`
	Exclude    []string          `placeholder:"RANGE" help:"Addresses that get no probe."`
	SNMPPort   uint16            `name:"snmp-port" placeholder:"PORT" help:"Default: that of each credential, or 161."`
	Port       []uint16          `help:"TCP ports. Default: 22, 80, 443, 445, 3306, 3389, 5432, 5985."`
	NoTCP      bool              `name:"no-tcp" help:"Probe no TCP port."`
	NoDNS      bool              `name:"no-dns" help:"Do not look up the names of hosts."`
	Rate       int               `help:"Addresses a second, up to 200. Default 50."`
	Scope      futago.FacilityID `placeholder:"SCOPE" help:"A scope for the new nodes. Accepting creates it if necessary."`
	Root       []string          `placeholder:"HOST" help:"The switches nearest to the managers or relays, by node ID or address."`
	NoWait     bool              `help:"Return once the scan is queued."`
}

// Help shows examples.
func (*DiscoverCmd) Help() string {
	return cli.Examples("futago discover 192.0.2.0/24 198.51.100.0/24@osaka-gw --credential campus", "futago discover accept", "futago discover scan --help")
}

func scanPath(id uint64) string { return fmt.Sprint(discovery.ScansPath, "/", id) }

// Run starts a scan and waits for it.
func (c *discoverScanCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	var s discovery.Scan
	if err := cl.Do(e.Ctx, http.MethodPost, discovery.ScansPath, cli.NewKey(), discovery.ScanSettings{
		Ranges: c.Ranges, Exclude: c.Exclude, Via: c.Via, Credentials: c.Credential, SNMPPort: c.SNMPPort, Ports: c.Port,
		NoTCP: c.NoTCP, NoDNS: c.NoDNS, Rate: c.Rate, Scope: c.Scope, Roots: c.Root,
	}, &s); err != nil {
		return err
	}
	if c.NoWait {
		return e.Print(s, func(t *aligned.Writer) {
			cli.Row(t, fmt.Sprintf("Scan %d is queued. See futago discover show %[1]d.", s.ID))
		})
	}
	fmt.Fprintf(e.Err, "Scan %d started.\n", s.ID)
	if err := awaitScan(e, cl, &s); err != nil {
		fmt.Fprintf(e.Err, "Scan %d continues on the leader. See futago discover show %[1]d, or futago discover stop %[1]d.\n", s.ID)
		return err
	}
	return showProposal(e, cl, s.ID, scanChoice{})
}

// awaitScan polls through a failover.
func awaitScan(e *cli.Env, cl *client.Client, s *discovery.Scan) error {
	const poll, progress, outage = 300 * time.Millisecond, 5 * time.Second, time.Minute
	for shown, answered := time.Now(), time.Now(); s.Open(); {
		select {
		case <-time.After(poll):
		case <-e.Ctx.Done():
			return e.Ctx.Err()
		}
		state := ""
		if err := cl.Get(e.Ctx, scanPath(s.ID), nil, s); err == nil {
			answered, state = time.Now(), scanSummary(s)
		} else {
			state = "Waiting for a manager: " + cli.Printable(err.Error())
			if time.Since(answered) > outage {
				return err
			}
		}
		if time.Since(shown) > progress && s.Open() {
			shown = time.Now()
			fmt.Fprintln(e.Err, state)
		}
	}
	return nil
}

func scanSummary(s *discovery.Scan) string {
	return fmt.Sprintf("Scan %d is %s: %d of %d addresses probed, %d answered.", s.ID, s.State, s.Probed, s.Total, s.Found)
}

// scanChoice selects a scan, and a part of its proposal.
type scanChoice struct {
	Scan           string   `arg:"" optional:"" help:"A scan's number, or a discovery's name. Default: the last scan that a user started."`
	Only           []string `placeholder:"HOST" help:"Only these hosts, by node ID or range."`
	Skip           []string `placeholder:"HOST" help:"Not these hosts."`
	SkipTemplate   []string `placeholder:"NAME" help:"Not these templates."`
	NoDependencies bool     `help:"No dependencies from LLDP."`
}

func (c scanChoice) id(e *cli.Env, cl *client.Client) (uint64, error) {
	if id, err := strconv.ParseUint(c.Scan, 10, 64); err == nil {
		return id, nil
	}
	var all []discovery.Scan
	if err := cl.Get(e.Ctx, discovery.ScansPath, nil, &all); err != nil {
		return 0, err
	}
	for _, s := range slices.Backward(all) {
		if s.Discovery == c.Scan && (c.Scan == "" || !s.Open()) {
			return s.ID, nil
		}
	}
	if c.Scan == "" {
		return 0, futago.Errorf(futago.CodeNotFound, "no user has started a scan").WithAction("run futago discover RANGE, or name one from futago discover list")
	}
	return 0, futago.Errorf(futago.CodeNotFound, "discovery %q has no finished scan", c.Scan).WithAction("see futago discover list")
}

type discoverShowCmd struct{ scanChoice }

// Run prints the proposal.
func (c *discoverShowCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	id, err := c.id(e, cl)
	if err != nil {
		return err
	}
	return showProposal(e, cl, id, c.scanChoice)
}

// showProposal fails after printing if the scan is incomplete, so that scripts notice.
func showProposal(e *cli.Env, cl *client.Client, id uint64, c scanChoice) error {
	var p discovery.ScanProposal
	q := url.Values{"only": c.Only, "skip": c.Skip, "skip_templates": c.SkipTemplate, "no_dependencies": {strconv.FormatBool(c.NoDependencies)}}
	if err := cl.Get(e.Ctx, scanPath(id)+"/proposal", q, &p); err != nil {
		return err
	}
	err := e.Print(p, func(t *aligned.Writer) {
		proposalTable(t, p.Nodes)
		proposalSummary(t, &p, "Proposed")
		if len(p.Nodes) > 0 && !p.Scan.Open() {
			cli.Row(t, fmt.Sprintf("Nothing has changed yet. To store this: futago discover accept %d%s", id, c.flags()))
		}
	})
	if err == nil && p.Scan.State == discovery.Incomplete {
		return futago.Errorf(futago.CodeConflict, "scan %d is incomplete: %s", id, cli.Printable(append(p.Scan.Problems, "")[0]))
	}
	return err
}

func (c scanChoice) flags() (text string) {
	add := func(flag string, values []string) {
		if len(values) > 0 {
			text += " " + flag + " " + strings.Join(values, ",")
		}
	}
	add("--only", c.Only)
	add("--skip", c.Skip)
	add("--skip-template", c.SkipTemplate)
	if c.NoDependencies {
		text += " --no-dependencies"
	}
	return text
}

func proposalTable(t *aligned.Writer, nodes []discovery.ProposedNode) {
	if len(nodes) == 0 {
		return
	}
	cli.Row(t, "", "NODE", "ADDRESS", "PLATFORM", "MODEL", "ANSWERS", "TEMPLATES", "BEHIND", "SETS")
	for _, n := range nodes {
		var answers []string
		for _, trait := range n.Traits {
			if port, isPort := strings.CutPrefix(trait, "port-"); isPort || trait == "ping" || trait == "snmp" {
				answers = append(answers, port)
			}
		}
		cli.Row(t, map[bool]string{true: "new", false: "change"}[n.New], n.ID, strings.TrimSuffix(n.Address.String()+"@"+string(n.Via), "@"), cli.Printable(string(n.Platform)),
			cmp.Or(cli.Printable(cmp.Or(n.Inventory, &futago.Inventory{}).Model), "-"), cli.Spaced(answers), cli.Spaced(n.Templates), cli.Spaced(n.Parents), cmp.Or(strings.Join(n.Changes, ", "), "-"))
	}
	cli.Row(t, "")
}

func proposalSummary(t *aligned.Writer, p *discovery.ScanProposal, verb string) {
	cli.Row(t, scanSummary(&p.Scan))
	if p.Scan.Resumed > 0 {
		cli.Row(t, "It was interrupted, as by a failover, and continued at the first address that had no stored result.")
	}
	for _, problem := range p.Scan.Problems {
		cli.Row(t, "Problem: "+cli.Printable(problem))
	}
	for _, note := range p.Notes {
		cli.Row(t, "Note: "+cli.Printable(note))
	}
	if len(p.Silent) > 0 {
		cli.Row(t, "Note: These nodes did not answer, and stay: "+human.Few(p.Silent))
	}
	added := 0
	for _, n := range p.Nodes {
		if n.New {
			added++
		}
	}
	cli.Row(t, fmt.Sprintf("%s nodes: %d new, %d changed, %d unchanged.", verb, added, len(p.Nodes)-added, p.Unchanged))
}

type discoverAcceptCmd struct{ scanChoice }

// Run stores the proposal.
func (c *discoverAcceptCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *discovery.ScanProposal) error {
		id, err := c.id(e, cl)
		if err != nil {
			return err
		}
		return cl.Do(e.Ctx, http.MethodPost, scanPath(id)+"/accept", cli.NewKey(), discovery.ScanSelection{Only: c.Only, Skip: c.Skip, SkipTemplates: c.SkipTemplate, NoDependencies: c.NoDependencies}, out)
	}, func(t *aligned.Writer, p discovery.ScanProposal) {
		proposalSummary(t, &p, "Accepted")
		if len(p.Nodes) > 0 {
			cli.Row(t, "See futago monitor status.")
		}
	})
}

type discoverListCmd struct{}

// Run prints a table.
func (*discoverListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]discovery.Scan) error {
		return cl.Get(e.Ctx, discovery.ScansPath, nil, out)
	}, func(t *aligned.Writer, all []discovery.Scan) {
		if len(all) == 0 {
			cli.Row(t, "There are no scans. Start one with futago discover RANGE.")
			return
		}
		cli.Row(t, "SCAN", cli.Zoned("STARTED"), "BY", "STATE", "PROBED", "ANSWERED", "RANGES")
		for _, s := range all {
			cli.Row(t, s.ID, s.Created.Local().Format(time.DateTime), cli.Printable(cmp.Or(s.By, "discovery "+s.Discovery)), s.State, fmt.Sprint(s.Probed, "/", s.Total), s.Found, cli.Printable(human.Few(s.Settings.Ranges)))
		}
	})
}

type discoverStopCmd struct {
	Scan uint64 `arg:"" help:"The scan's number."`
}

// Run stops the scan.
func (c *discoverStopCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *discovery.Scan) error {
		return cl.Do(e.Ctx, http.MethodPost, scanPath(c.Scan)+"/stop", cli.NewKey(), nil, out)
	}, func(t *aligned.Writer, s discovery.Scan) { cli.Row(t, scanSummary(&s)) })
}
