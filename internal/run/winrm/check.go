package winrm

import (
	"cmp"
	"context"
	"strings"
)

// Finding is the outcome of one step of [Client.Check].
type Finding struct {
	Step   string `json:"step"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
	Fix    string `json:"fix,omitempty" doc:"Commands are for an elevated PowerShell on the host."`
}

// Check tries what runs and monitors need, up to the first failure.
func (c *Client) Check(ctx context.Context) (findings []Finding) {
	for _, step := range []struct {
		name string
		try  func(context.Context) (string, error)
	}{{stepListener, c.checkListener}, {stepCredentials, c.checkCredentials}, {"shell", c.checkShell}, {"wmi", c.checkWMI}} {
		detail, err := step.try(ctx)
		if err == nil {
			findings = append(findings, Finding{Step: step.name, OK: true, Detail: detail})
			continue
		}
		f := faultOf(err)
		if f.fix == "" {
			f.step = step.name
		}
		return append(findings, Finding{Step: f.step, Detail: cmp.Or(f.problem, err.Error()), Fix: f.fix})
	}
	return findings
}

func (c *Client) checkListener(ctx context.Context) (string, error) {
	conn, err := c.dial(ctx)
	conn.close()
	return c.url(), err
}

func (c *Client) checkCredentials(ctx context.Context) (string, error) {
	_, err := c.Identify(ctx)
	f := faultOf(err)
	if c.access.Auth == "basic" && !c.access.TLS && f.step == stepCredentials {
		// Windows rejects an unencrypted request like a wrong password. NTLM tells them apart.
		other := &Client{access: c.access, name: c.name, address: c.address}
		defer other.Close()
		other.access.Auth = "ntlm"
		other.envelope.Store(minEnvelope)
		service, _ := other.Get(ctx, "winrm/config/service") // if it fails, the first error stands
		if allowed, _ := service.Get("AllowUnencrypted"); allowed == "false" {
			return "", &failure{step: stepEncryption, problem: "the password is correct, but AllowUnencrypted is false", fix: fixUnencrypted}
		}
	}
	if f.step == stepCredentials && !strings.Contains(c.access.User, "@") {
		f.fix += "; " + fixTokenFilter
		return "", &f
	}
	return c.access.User + " with " + c.access.Auth, err
}

func (c *Client) checkShell(ctx context.Context) (string, error) {
	err := c.WithShell(ctx, func(s Shell) error {
		_, err := s.Output(ctx, "exit 0", nil)
		return err
	})
	if f := faultOf(err); f.step == stepRequest && f.fix == "" {
		return "", &failure{step: "shell", problem: f.problem, fix: `if remote shells are disabled, run: Set-Item WSMan:\localhost\Shell\AllowRemoteShellAccess $true`}
	}
	return "ran a command", err
}

func (c *Client) checkWMI(ctx context.Context) (string, error) {
	systems, err := c.Query(ctx, "", "SELECT Caption FROM Win32_OperatingSystem")
	caption, _ := append(systems, nil)[0].Get("Caption")
	return caption, err
}
