package setupcmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"

	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// prompter asks questions. After the input has ended, it skips them and keeps the error.
type prompter struct {
	e   *cli.Env
	in  *bufio.Scanner // limits a line to 64 KiB
	err error
}

func (p *prompter) line(prompt string, secret bool) (text string) {
	if p.err != nil {
		return ""
	}
	var ok bool
	if secret && term.IsTerminal(int(os.Stdin.Fd())) {
		var err error
		text, err = cli.Ask(p.e, prompt)
		ok = err == nil && p.e.Ctx.Err() == nil
	} else {
		fmt.Fprint(p.e.Err, prompt)
		scanned := make(chan bool, 1)
		go func() { scanned <- p.in.Scan() }()
		select {
		case ok = <-scanned:
			text = p.in.Text()
		case <-p.e.Ctx.Done():
		}
	}
	if !ok {
		p.err = futago.Errorf(futago.CodeInvalid, "the setup was cancelled").WithAction("run futago setup to start again")
	}
	return text
}

// ask repeats a question until accept takes the answer. An empty answer selects the default.
func (p *prompter) ask(question, def string, accept func(string) error) {
	if def != "" {
		question += " [" + def + "]"
	}
	for {
		answer := cmp.Or(strings.TrimSpace(p.line(question+": ", false)), def)
		if p.err != nil {
			return
		}
		err := accept(answer)
		if err == nil {
			return
		}
		fmt.Fprintln(p.e.Err, cli.Printable(err.Error()))
	}
}

func (p *prompter) choose(question, def string, options ...string) (choice string) {
	p.ask(question+" ("+strings.Join(options, ", ")+")", def, func(s string) error {
		choice = strings.ToLower(s)
		if !slices.Contains(options, choice) {
			return errors.New("type one of: " + strings.Join(options, ", "))
		}
		return nil
	})
	return choice
}

// askList asks for values that spaces or commas separate, or for "none". check sees them in list.
func askList[T any](p *prompter, question string, list *[]T, parse func(string) (T, error), check func() error) {
	p.ask(question, cmp.Or(strings.Trim(fmt.Sprint(*list), "[]"), "none"), func(answer string) error {
		*list = []T{}
		for word := range strings.FieldsSeq(strings.ReplaceAll(answer, ",", " ")) {
			if v, err := parse(word); err == nil && word != "none" {
				*list = append(*list, v)
			} else if word != "none" {
				return fmt.Errorf("%q is not valid here", word)
			}
		}
		return check()
	})
}

func verbatim(s string) (string, error) { return s, nil }

// dialogue asks for what the flags would give. After a failure, the answers become the defaults.
func (c *SetupCmd) dialogue(e *cli.Env, cfg config.Config) error {
	if err := cmp.Or(c.CheckValues(), c.configure(&cfg)); err != nil {
		return err
	}
	c.Mode, c.Floating, c.Targets = modeCreate, cfg.Floating.Addresses, cfg.Health.Targets
	p := &prompter{e: e, in: bufio.NewScanner(os.Stdin)}
	fmt.Fprintln(e.Err, "Futago setup. Enter accepts the value in brackets, and Ctrl-C cancels.")
	for {
		err := c.attempt(p, cfg)
		if err == nil || p.err != nil || hasStarted(e.Ctx, cfg) {
			return cmp.Or(p.err, err)
		}
		fmt.Fprintf(e.Err, "\nThe setup failed: %s\n\n", cli.Printable(err.Error()))
	}
}

func (c *SetupCmd) attempt(p *prompter, cfg config.Config) error {
	c.askNetwork(p)
	if p.err != nil {
		return p.err
	}
	if err := c.Apply(p.e.Ctx); err != nil {
		return err
	}
	valid := func() error { return c.configure(&cfg) }
	c.Mode = p.choose("Create a cluster, join one, or be a witness", c.Mode, modeCreate, modeJoin, modeWitness)
	if c.Mode == modeJoin {
		if err := c.askJoin(p); err != nil {
			return err
		}
		inherited, err := chosen{floating: len(c.Floating) > 0}.inherit(cfg, c.Token)
		if err != nil {
			return err
		}
		c.Floating = inherited.Floating.Addresses
	} else {
		p.ask("Cluster name", c.Name, func(s string) error { c.Name = s; return checkName(s) })
	}
	if c.Mode == modeCreate {
		c.askAdmin(p)
		c.askThirdVote(p)
	}
	if c.Mode != modeWitness {
		askList(p, "Floating addresses, the same on both managers (192.0.2.10/24)", &c.Floating, netip.ParsePrefix, valid)
		if c.Isolation || c.Mode == modeJoin {
			askList(p, "Health targets: addresses that always respond; usually none, which means the gateway", &c.Targets, verbatim, valid)
		}
	}
	if p.err != nil {
		return p.err
	}
	return c.start(p.e, cfg)
}

func (c *SetupCmd) askNetwork(p *prompter) {
	h := &c.HostNetwork
	*h = hostconfig.HostNetwork{HostName: h.HostName, Interface: h.Interface, DNS: h.DNS, NTP: h.NTP}
	dns := h.DNS
	h.DNS = nil
	current, _ := os.Hostname() // only a default
	p.ask("Host name", cmp.Or(h.HostName, current), func(s string) error {
		h.HostName = s
		if s == current {
			h.HostName = ""
		}
		return h.CheckValues()
	})
	if l, err := h.Link(); err == nil {
		h.Interface = l.Attrs().Name
	}
	var has []hostconfig.HostAddress
	p.ask("Network interface", h.Interface, func(s string) error {
		h.Interface = s
		l, err := h.Link()
		if err == nil {
			has = hostconfig.AddressesOf(l)
		}
		return err
	})
	def := ""
	if len(has) > 0 {
		fmt.Fprintf(p.e.Err, "It has the address %s.\n%s", has[0], hostconfig.DynamicAddressWarning(p.e.Ctx, has[0].Addr().String()))
		def = "keep"
	}
	p.ask("Static address (192.0.2.11/24)", def, func(s string) (err error) {
		if h.Static, err = netip.ParsePrefix(s); err != nil && (s != "keep" || def == "") {
			return fmt.Errorf("%q is not a valid CIDR address", s)
		}
		return h.CheckValues()
	})
	if h.Static.IsValid() {
		def = "none"
		if r, ok := hostconfig.DefaultRoute(); ok {
			if gateway, _ := netip.AddrFromSlice(r.Gw); h.Static.Contains(gateway.Unmap()) {
				def = r.Gw.String()
			}
		}
		p.ask("Gateway", def, func(s string) (err error) {
			if h.Gateway, err = netip.ParseAddr(s); err != nil && s != "none" {
				return fmt.Errorf("%q is not a valid IP address", s)
			}
			return h.CheckValues()
		})
		h.DNS = dns
		askList(p, "Name servers", &h.DNS, netip.ParseAddr, h.CheckValues)
	}
	askList(p, "Time servers to use instead of the system's", &h.NTP, verbatim, h.CheckValues)
}

func (c *SetupCmd) askAdmin(p *prompter) {
	p.ask("Admin's name", c.Admin, func(s string) error { c.Admin = s; return checkName(s) })
	for {
		c.password = p.line("Admin's password: ", true)
		_, err := password.HashPassword(p.e.Ctx, c.password)
		if err == nil && p.line("Again: ", true) != c.password {
			err = errors.New("the passwords differ")
		}
		if err == nil || p.err != nil {
			return
		}
		fmt.Fprintln(p.e.Err, err)
	}
}

func (c *SetupCmd) askThirdVote(p *prompter) {
	if p.err != nil || c.Isolation {
		return
	}
	fmt.Fprint(p.e.Err, `The third vote decides which manager continues when they lose contact.
  witness    a small service on a third host
  share      a directory on an SMB file server
  member     a third host like this one
  fence      no third host; a BMC, hypervisor or cloud API powers a lost host off
  later      start on this host only, without redundancy
`)
	vote := p.choose("Third vote", "witness", "witness", "share", "member", "fence", "later")
	c.Witness, c.Third, c.Fence = "", vote == "member", vote == "fence"
	if question := map[string]string{"witness": "The witness's invitation (fgw1...)", "share": "Directory (smb://USER@HOST/SHARE/DIR)"}[vote]; question != "" {
		p.ask(question, "", func(s string) error {
			c.Witness = s
			_, err := registers.Parse(s)
			return err
		})
	}
}
