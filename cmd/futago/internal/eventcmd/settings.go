package eventcmd

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

const settingsPath = "/api/v1/settings/intake"

type SettingsCmd struct {
	Show   settingsShowCmd   `cmd:"" default:"1" help:"Show the settings of trap intake."`
	Accept settingsAcceptCmd `cmd:"" help:"Let the events of a relay or a NAT address start jobs and end alerts."`
	Set    settingsApplyCmd  `cmd:"" help:"Replace the settings with a JSON or YAML document (a file, or - for standard input)."`
}

type settingsShowCmd struct{}

// Help shows how to change settings.
func (*settingsShowCmd) Help() string {
	return cli.Examples("futago settings show -o json > intake.json", "editor intake.json", "futago settings set intake.json")
}

// Run shows the settings.
func (*settingsShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *futago.IntakeSettings) error {
		return c.Get(e.Ctx, settingsPath, nil, out)
	}, func(t *aligned.Writer, s futago.IntakeSettings) {
		cli.Row(t, "Revision", s.Revision)
		cli.Row(t, "KIND", "MODE", "WINDOW", "PAIR WITHIN", "FOLD")
		for _, k := range []futago.Kind{futago.KindSyslog, futago.KindSNMPTrap, futago.KindCustomTrap} {
			r, ok := s.Dedup[k]
			if !ok {
				r = futago.DefaultDedupRule()
			}
			cli.Row(t, k, r.Mode, r.Window.D(), r.PairWithin.D(), r.Fold.D())
		}
		for _, r := range s.Sources {
			cli.Row(t, "Source", r.Source, r.Kinds, r.Charset, describe(r.Dedup))
		}
		cli.Row(t, "Communities", s.Communities)
		for _, u := range s.SNMPUsers {
			cli.Row(t, "SNMP user", u.Name, u.Auth, u.Priv)
		}
		for _, p := range s.AcceptedSenders {
			cli.Row(t, "Accepted sender", p)
		}
		cli.Row(t, "Custom trap tokens", len(s.CustomTrapTokens))
		cli.Row(t, "Time zone", s.TimeZone)
	})
}

func describe(r *futago.DedupRule) string {
	if r == nil {
		return ""
	}
	return fmt.Sprintf("%s window %s pair %s fold %s", r.Mode, r.Window.D(), r.PairWithin.D(), r.Fold.D())
}

type settingsApplyCmd struct {
	cli.DryRunFlag
	File string `arg:"" help:"JSON or YAML as settings show prints it with -o. Masked secrets stay as they are."`
}

// Run replaces the settings. The revision in the document guards against
// overwriting a change made meanwhile.
func (c *settingsApplyCmd) Run(e *cli.Env) error {
	file, err := cli.ReadDefinitions(e, c.File)
	if err != nil {
		return err
	}
	doc, err := c.document(e, file)
	if err != nil {
		return err
	}
	return cli.Call(e, func(cl *client.Client, out *futago.IntakeSettings) error {
		asRead, body, err := cli.WithRevision(e, cl, settingsPath, file, doc)
		if err != nil {
			return err
		}
		return asRead.Do(e.Ctx, http.MethodPut, settingsPath+c.Request(e), cli.NewKey(), body, out)
	}, func(t *aligned.Writer, s futago.IntakeSettings) {
		cli.Row(t, "Settings "+c.Outcome("replaced")+"; revision", fmt.Sprint(s.Revision, e.Did()))
	})
}

// document returns the file as JSON, with its secret references resolved.
func (c *settingsApplyCmd) document(e *cli.Env, b []byte) (json.RawMessage, error) {
	text, err := textfile.Decode(b)
	if err != nil {
		return nil, err
	}
	var doc json.RawMessage
	notJSON := json.Unmarshal([]byte(text), &doc)
	if notJSON != nil && yamljson.FirstFields(b) == nil {
		return nil, futago.Errorf(futago.CodeInvalid, "%s is not a valid JSON document", c.File).Wrap(notJSON)
	}
	resolved, err := cli.ResolveDocument[futago.IntakeSettings](e, c.File, b)
	if err != nil || resolved != nil {
		return resolved, err
	}
	if notJSON == nil {
		return doc, nil
	}
	settings, err := yamljson.ReadOne[futago.IntakeSettings](b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.File, err)
	}
	return configdir.Encode(&settings)
}
