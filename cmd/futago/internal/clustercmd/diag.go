package clustercmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/cluster/supportbundle"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/host/processlog"
	"github.com/futago/futago/internal/text/aligned"
)

type DiagCmd struct {
	File     string `arg:"" optional:"" help:"Path of the support bundle; the default is a timestamped name in this directory." placeholder:"FILE"`
	Timeline bool   `help:"Print the merged timeline of both hosts instead."`
	Since    string `name:"from" aliases:"since" help:"How far back: a time, or a duration; the default is 24h, and 1h for the timeline."`
	Config   string `help:"Configuration file, for a host whose manager is not running." default:"${config}" type:"path"`
}

// Help shows examples.
func (*DiagCmd) Help() string {
	return "The bundle contains no secrets, unless the scripts of failover groups print them: it has this host's journal of those.\nIf no manager is running, it covers only this host.\n\n" +
		cli.Examples("futago diag --timeline --since 15m", "futago diag plant1.tar.gz --since 6h")
}

// Run asks this host's manager for both hosts, or looks itself.
func (c *DiagCmd) Run(e *cli.Env) error {
	if err := program.RefuseVerb(c.File); err != nil {
		return err
	}
	span := "24h"
	if c.Timeline {
		span = "1h"
	}
	since, err := cli.ParseTime(cmp.Or(c.Since, span), time.Now())
	if err != nil {
		return err
	}
	ask, alone := c.archive, c.archiveAlone
	if c.Timeline {
		ask, alone = c.timeline, c.timelineAlone
	}
	err = ask(e, since)
	if futago.CodeOf(err) != futago.CodeUnavailable || len(e.Global.API) > 0 {
		return err
	}
	fmt.Fprintf(e.Err, "futago: %v\nShowing only this host's data.\n", err)
	return alone(e, since)
}

func sinceQuery(since time.Time) url.Values {
	return url.Values{"since": {since.UTC().Format(time.RFC3339Nano)}}
}

func (*DiagCmd) timeline(e *cli.Env, since time.Time) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	var r processlog.Report
	if err := cl.Get(e.Ctx, "/api/v1/diary", sinceQuery(since), &r); err != nil {
		return err
	}
	return showTimeline(e, r)
}

func (*DiagCmd) timelineAlone(e *cli.Env, since time.Time) error {
	r, err := diaryAlone(e, since)
	if err != nil {
		return err
	}
	return showTimeline(e, r)
}

func diaryAlone(e *cli.Env, since time.Time) (processlog.Report, error) {
	records, err := processlog.Read(e.Global.Dir, since)
	return processlog.Report{Since: since, Now: time.Now(), Parts: []processlog.Part{{Records: records}}}, err
}

func showTimeline(e *cli.Env, r processlog.Report) error {
	if e.Global.Output == "json" {
		return e.Print(r, func(*aligned.Writer) {})
	}
	return r.WriteTimeline(e.Out, time.Local)
}

// write makes the archive under its name.
func (c *DiagCmd) write(e *cli.Env, fill func(io.Writer) error) error {
	name := cmp.Or(c.File, "futago-diag-"+time.Now().UTC().Format("20060102T150405Z")+".tar.gz")
	if err := atomicfile.Fill(name, 0o600, fill); err != nil {
		return hostconfig.NoRoom(err, name)
	}
	fmt.Fprintln(e.Out, name)
	return nil
}

func (c *DiagCmd) archive(e *cli.Env, since time.Time) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	body, err := cl.Download(e.Ctx, "/api/v1/diag?"+sinceQuery(since).Encode(), nil)
	if err != nil {
		return err
	}
	defer body.Close()
	var scripts []supportbundle.Source
	if len(e.Global.API) == 0 { // the manager's user may not read the journal
		scripts = supportbundle.GroupScripts(e.Ctx, since)
	}
	return c.write(e, func(w io.Writer) error {
		if scripts == nil {
			_, err := io.Copy(w, body)
			return err
		}
		a := supportbundle.New(w, time.Now())
		if err := a.Copy(body); err != nil {
			return err
		}
		return errors.Join(a.Add("", scripts...), a.Close())
	})
}

func (c *DiagCmd) archiveAlone(e *cli.Env, since time.Time) error {
	if _, err := os.Stat(e.Global.Dir); err != nil && !hostconfig.IsNode(c.Config) {
		return futago.Errorf(futago.CodeNotFound, "data directory %s does not exist", e.Global.Dir).WithAction("name it with --dir").Wrap(err)
	}
	return c.write(e, func(w io.Writer) error {
		a := supportbundle.New(w, time.Now())
		err := a.Add("", supportbundle.Source{Name: "timeline.txt", Write: func(w io.Writer) error {
			r, err := diaryAlone(e, since)
			return errors.Join(r.WriteTimeline(w, time.UTC), err)
		}}, supportbundle.Source{Name: "config.toml", Write: func(w io.Writer) error {
			cfg, err := loadHostConfig(c.Config)
			return errors.Join(err, toml.NewEncoder(w).Encode(cfg))
		}})
		err = errors.Join(err, a.Add("", supportbundle.GroupScripts(e.Ctx, since)...))
		return errors.Join(err, a.Add("host", supportbundle.Host(e.Global.Dir)...), a.Close())
	})
}

// loadHostConfig reads the settings of a manager's host or of a pair's node.
func loadHostConfig(flag string) (config.Config, error) {
	if !hostconfig.IsNode(flag) {
		return config.Load(flag)
	}
	settings, err := nodehost.Load(hostconfig.NodeConfigPath(flag))
	return settings.Host(), err
}
