package groupcmd

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/eventcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/unixscript"
)

type GuestCmds struct {
	Probe probeCmd `cmd:"" aliases:"probes" help:"Load kernel probes into virtual machines, and read their records."`
	Guest guestCmd `cmd:"" aliases:"guests" set:"kind=guest" help:"Define the probes of virtual machines, and print the devices they need."`
}

type guestCmd struct {
	cli.KindCmd[guest.Guest]
	Devices guestDevicesCmd `cmd:"" help:"Print the libvirt XML or QEMU flags that a guest needs."`
}

type probeCmd struct {
	List   probeListCmd   `cmd:"" default:"withargs" help:"List probes and their state."`
	Load   probeLoadCmd   `cmd:"" help:"Load a probe, now and after every reboot or move."`
	Unload probeUnloadCmd `cmd:"" help:"Unload a probe."`
	Events probeEventsCmd `cmd:"" help:"List or follow the records of a guest."`
}

type guestDevicesCmd struct {
	Guest   string `arg:"" help:"The guest's node."`
	Format  string `enum:"libvirt,qemu" default:"libvirt" help:"${enum}."`
	Channel string `enum:"serial,ring" default:"serial" help:"serial (virtio-serial), or ring (shared memory; needs --format qemu)."`
	Agent   bool   `xor:"place" help:"The hypervisor runs an agent instead of a manager."`
	Sockets string `xor:"place" type:"path" placeholder:"DIR" help:"The directory guests in groups.run_dir or the agent's data_dir, if that is not the default."`
}

// Run prints the devices, and on standard error what the guest itself needs.
func (c *guestDevicesCmd) Run(e *cli.Env) error {
	base := config.Default().Groups.RunDir
	if c.Agent {
		base = config.DefaultAgent().DataDir
	}
	dir := qemu.Dir(cmp.Or(c.Sockets, filepath.Join(base, qemu.Subdirectory)))
	text, err := dir.LibvirtXML(c.Guest)
	if c.Format == "qemu" {
		var flags []string
		flags, err = dir.Flags(c.Guest, c.Channel)
		for i := range flags {
			if strings.ContainsFunc(flags[i], func(r rune) bool { return r <= '*' || strings.ContainsRune(";<>?[\\`{|~", r) }) {
				flags[i] = unixscript.Quote(flags[i])
			}
		}
		text = strings.Join(flags, " ") + "\n"
	} else if c.Channel == qemu.Ring {
		err = futago.Errorf(futago.CodeInvalid, "--channel ring needs --format qemu, because libvirt cannot place the ring's file")
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "%s must exist before the guest starts.\nIn the guest, run futago-guest and add these boot parameters: %s\n", dir, qemu.BootParameters)
	if e.Global.Output == "json" {
		return e.Print(map[string]string{"devices": text, "directory": string(dir), "boot_parameters": qemu.BootParameters}, nil)
	}
	_, err = fmt.Fprint(e.Out, text)
	return err
}

type probeListCmd struct {
	Guest string `arg:"" optional:"" help:"Only this guest."`
}

// Run prints each probe with its guest's state.
func (c *probeListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]guest.Status) error {
		return cl.Get(e.Ctx, guest.StatusPath, url.Values{"guest": {c.Guest}}, out)
	}, func(t *aligned.Writer, list []guest.Status) {
		if len(list) == 0 {
			cli.Row(t, "There are no probes. Create one with futago probe load.")
			return
		}
		cli.Row(t, "GUEST", "STATE", "HOST", "CHANNEL", "RECORDS", "LOST", "PROBE", "TYPE", "PROBE STATE", "DETAILS")
		for _, s := range list {
			if s.KernelPath {
				s.Channel += "+console"
			}
			if len(s.Probes) == 0 {
				s.Probes = []guest.ProbeStatus{{Name: "-", Type: "-", State: "-"}}
			}
			for _, p := range s.Probes {
				cli.Row(t, s.Guest, s.State, cli.Printable(cmp.Or(s.Host, "-")), cli.Printable(cmp.Or(s.Channel, "-")), s.Records, s.Lost, p.Name, p.Type, p.State, cli.Printable(cmp.Or(s.Problem, p.Details())))
			}
		}
	})
}

type probeLoadCmd struct {
	Guest      string        `arg:"" help:"The guest's node."`
	Type       string        `arg:"" enum:"process,memory,disk,network,kernel,kprobe,kretprobe,tracepoint,bpf,module" help:"One of process, memory, disk, network, kernel, kprobe, kretprobe, tracepoint, bpf or module."`
	Args       []string      `arg:"" optional:"" help:"Process names; a symbol and its arguments; a tracepoint; a file and a module's parameters."`
	Name       string        `help:"The probe's name. Default: the first argument, or the type."`
	Filter     string        `help:"A trace event filter for a kprobe or tracepoint."`
	Severity   string        `help:"Severity of a custom probe's records. Default: info."`
	Hypervisor string        `help:"The node or scope whose agents may host the guest." placeholder:"ID"`
	Wait       time.Duration `default:"1m" help:"How long to wait for a running guest's answer."`
}

// Help shows examples.
func (*probeLoadCmd) Help() string {
	return cli.Examples(
		"futago probe load web1 process nginx",
		"futago probe load web1 memory --hypervisor KVM",
		`futago probe load web1 kprobe do_sys_openat2 'path=+0($arg2):ustring' --filter 'path ~ "/etc/*"'`,
		"futago probe load web1 tracepoint sched:sched_process_exec",
		"futago probe load web1 module futago_example.ko symbol=do_unlinkat",
	)
}

func (c *probeLoadCmd) probe() (p guest.Probe, err error) {
	p = guest.Probe{Name: c.Type, Severity: c.Severity}
	first, rest, least, most := "", []string(nil), 0, 0
	if len(c.Args) > 0 {
		first, rest = c.Args[0], c.Args[1:]
		base := filepath.Base(first)
		p.Name = base[strings.LastIndexByte(base, ':')+1:]
	}
	var file []byte
	if (c.Type == "bpf" || c.Type == "module") && first != "" {
		if file, err = cli.ReadLimited(first); err != nil {
			return p, fmt.Errorf("%s: %w", first, err)
		}
		p.Name, _, _ = strings.Cut(p.Name, ".")
	}
	switch c.Type {
	case "process":
		p.Process, most = &guest.Process{Names: c.Args}, guest.MaxNames
	case "memory":
		p.Memory = &guest.NoOptions{}
	case "disk":
		p.Disk = &guest.NoOptions{}
	case "network":
		p.Network = &guest.Network{}
	case "kernel":
		p.Kernel = &guest.NoOptions{}
	case "kprobe", "kretprobe":
		p.Kprobe, least, most = &guest.Kprobe{Symbol: first, Return: c.Type == "kretprobe", Args: rest, Filter: c.Filter}, 1, 1+guest.MaxArgs
	case "tracepoint":
		p.Tracepoint, least, most = &guest.Tracepoint{Event: first, Filter: c.Filter}, 1, 1
	case "bpf":
		p.BPF, least, most = &guest.BPF{Object: guest.EncodeObject(file)}, 1, 1
	default:
		p.Module, least, most = &guest.Module{Object: guest.EncodeObject(file), Parameters: rest}, 1, 1+guest.MaxArgs
	}
	if !futago.FacilityID(p.Name).Valid() {
		p.Name = c.Type
	}
	p.Name = cmp.Or(c.Name, p.Name)
	switch {
	case len(c.Args) < least || len(c.Args) > most:
		return p, futago.Errorf(futago.CodeInvalid, "wrong number of arguments for a %s probe", c.Type).WithAction("see futago probe load --help")
	case c.Filter != "" && p.Kprobe == nil && p.Tracepoint == nil:
		return p, futago.Errorf(futago.CodeInvalid, "--filter applies only to a kprobe or tracepoint")
	}
	return p, p.Validate()
}

func probePath(name, probe string) string {
	return cli.ObjectPath(kinds.Guests.Info, name) + "/probes/" + url.PathEscape(probe)
}

// storedProbe returns nil if an existing guest has no such probe.
func storedProbe(e *cli.Env, cl *client.Client, name, probe string) (*guest.Probe, error) {
	var g guest.Guest
	err := cl.Get(e.Ctx, cli.ObjectPath(kinds.Guests.Info, name), url.Values{"consistency": {"strong"}}, &g)
	if i := slices.IndexFunc(g.Probes, func(p guest.Probe) bool { return p.Name == probe }); i >= 0 {
		return &g.Probes[i], err
	}
	return nil, err
}

// Run stores the probe and waits for the guest. If the guest rejects it, the previous definition is restored.
func (c *probeLoadCmd) Run(e *cli.Env) error {
	p, err := c.probe()
	if err != nil {
		return err
	}
	path := probePath(c.Guest, p.Name)
	return cli.Call(e, func(cl *client.Client, out *guest.ProbeStatus) error {
		previous, err := c.store(e, cl, p)
		if err != nil {
			return err
		}
		if *out, err = c.await(e, cl, &p); err != nil || out.State != guest.Failed {
			return err
		}
		stillOurs := cl.WithMatch(p.Revision())
		if previous != nil {
			err = stillOurs.Do(e.Ctx, http.MethodPut, path, cli.NewKey(), previous, nil)
		} else {
			err = stillOurs.Do(e.Ctx, http.MethodDelete, path, cli.NewKey(), nil, nil)
		}
		replaced := e.Written.Status == http.StatusPreconditionFailed
		if err != nil && !replaced {
			return futago.Errorf(futago.CodeUnknown, "probe %s failed to load (%s), and is still defined", p.Name, cli.Printable(out.Error)).Wrap(err)
		}
		return futago.Errorf(futago.CodeConflict, "probe %s was not loaded: %s", p.Name, cli.Printable(out.Error))
	}, func(t *aligned.Writer, s guest.ProbeStatus) {
		switch {
		case s.State != guest.Loaded:
			cli.Row(t, fmt.Sprintf("Probe %s is stored, and loads when guest %s answers. See futago probe list %[2]s.", s.Name, c.Guest))
		case len(s.Missing) > 0:
			cli.Row(t, fmt.Sprintf("Probe %s is loaded in guest %s, but %s.", s.Name, c.Guest, cli.Printable(s.Details())))
		default:
			cli.Row(t, fmt.Sprintf("Probe %s is loaded in guest %s.", s.Name, c.Guest))
		}
	})
}

// store sets the probe, and returns the one that it has replaced, or nil.
func (c *probeLoadCmd) store(e *cli.Env, cl *client.Client, p guest.Probe) (*guest.Probe, error) {
	path := probePath(c.Guest, p.Name) + "?hypervisor=" + url.QueryEscape(c.Hypervisor)
	for {
		previous, err := storedProbe(e, cl, c.Guest, p.Name)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
		asRead := cl.WithAbsence()
		if previous != nil {
			asRead = cl.WithMatch(previous.Revision())
		}
		e.Written.Status = 0
		err = asRead.Do(e.Ctx, http.MethodPut, path, cli.NewKey(), p, nil)
		if err == nil || e.Written.Status != http.StatusPreconditionFailed {
			return previous, err
		}
	}
}

// await gives a host a few reports to mention a guest that was not defined before.
func (c *probeLoadCmd) await(e *cli.Env, cl *client.Client, p *guest.Probe) (guest.ProbeStatus, error) {
	const discovery = 4 * time.Second
	status := guest.ProbeStatus{Name: p.Name, Type: p.Type(), Target: p.Target(), Revision: p.Revision(), State: guest.Pending}
	for start, limit := time.Now(), min(c.Wait, discovery); time.Since(start) < limit; {
		var list []guest.Status
		if err := cl.Get(e.Ctx, guest.StatusPath, url.Values{"guest": {c.Guest}}, &list); err != nil {
			return status, futago.Errorf(futago.CodeUnknown, "probe %s is stored, but its state is unknown", p.Name).Wrap(err)
		}
		for _, s := range list {
			if i := slices.IndexFunc(s.Probes, func(o guest.ProbeStatus) bool { return o.Revision == status.Revision && o.State != guest.Pending }); i >= 0 {
				return s.Probes[i], nil
			}
			if s.State == guest.Running {
				limit = c.Wait
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
	return status, nil
}

type probeUnloadCmd struct {
	Guest string `arg:"" help:"The guest's node."`
	Name  string `arg:"" help:"The probe's name."`
}

// Run removes the probe from the guest's definition.
func (c *probeUnloadCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		if p, err := storedProbe(e, cl, c.Guest, c.Name); p == nil {
			return cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "guest %s has no probe %q", c.Guest, c.Name).WithAction("see futago probe list %s", c.Guest))
		}
		return cl.Do(e.Ctx, http.MethodDelete, probePath(c.Guest, c.Name), cli.NewKey(), nil, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		cli.Row(t, fmt.Sprintf("Probe %s is removed. The host of guest %s unloads it.", c.Name, c.Guest))
	})
}

type probeEventsCmd struct {
	Guest    string   `arg:"" help:"The guest's node."`
	Text     []string `arg:"" optional:"" help:"Words to search for, such as a probe's name."`
	From     string   `help:"Records from this time on (RFC 3339, or a duration like 15m ago)."`
	Severity string   `help:"At least this severe (emerg … debug)."`
	Limit    int      `short:"n" default:"50" help:"Maximum number of records."`
	Before   uint64   `help:"Older than the event with this ID: the next page." placeholder:"NUMBER"`
	Follow   bool     `short:"f" help:"Print records as they arrive, until interrupted."`
}

// Run searches the events.
func (c *probeEventsCmd) Run(e *cli.Env) error {
	return (&eventcmd.EventsCmd{
		Facility: []string{c.Guest}, Kind: []string{futago.KindCustomTrap.String()}, Text: append(c.Text, `"`+guest.Tag+`"`),
		From: c.From, Severity: c.Severity, Limit: c.Limit, Before: c.Before, Follow: c.Follow,
	}).Run(e)
}
