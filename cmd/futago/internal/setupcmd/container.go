package setupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/cmd/futago/internal/accesscmd"
	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/cmd/futago/internal/recoverycmd"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/textfile"
)

const (
	passwordVariable = "FUTAGO_ADMIN_PASSWORD" //nolint:gosec // a name
	witnessData      = "/var/lib/futago-witness"
	witnessListen    = ":7702"
)

type ContainerCmd struct {
	Manager containerManagerCmd `cmd:"" default:"withargs" hidden:"" help:"Run a single host, and create it at the first start."`
	Witness containerWitnessCmd `cmd:"" help:"Run a witness."`
	Restore containerRestoreCmd `cmd:"" help:"Restore a backup into an empty volume."`
	Health  containerHealthCmd  `cmd:"" hidden:"" help:"Exit with 0 if this container's manager leads, or its witness listens."`
}

// prepareContainer sends the log to standard output, and creates the directories in the volume to which some paths link.
func prepareContainer(paths ...string) error {
	for _, path := range paths {
		target, err := os.Readlink(path)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "this command runs only in Futago's container image").WithAction("use futago setup on a host").Wrap(err)
		}
		err = cmp.Or(os.MkdirAll(target, 0o700), unix.Access(target, unix.W_OK))
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "user %d cannot write to the volume", os.Getuid()).
				WithAction("use a named volume, give the directory to that user, or run the container as its owner with --user").Wrap(err)
		}
	}
	return unix.Dup2(int(os.Stdout.Fd()), int(os.Stderr.Fd()))
}

type containerManagerCmd struct {
	Name              string `env:"FUTAGO_NAME" help:"Name of the cluster, at the first start."`
	Host              string `env:"FUTAGO_HOST" placeholder:"HOST[:PORT]" help:"Where browsers and agents reach the container. Default: as before, or localhost:7700."`
	Admin             string `env:"FUTAGO_ADMIN" default:"admin" help:"Name of the first admin."`
	AdminPasswordFile string `env:"FUTAGO_ADMIN_PASSWORD_FILE" placeholder:"FILE" help:"File with that admin's password, instead of the variable FUTAGO_ADMIN_PASSWORD."`
}

// Help shows an example.
func (*containerManagerCmd) Help() string {
	return cli.Examples("podman run -d -v futago:/data -p 7700:7700 -e FUTAGO_NAME=plant1 -e FUTAGO_ADMIN_PASSWORD futago")
}

// Run serves until a signal ends it.
func (c *containerManagerCmd) Run(e *cli.Env) error {
	password, errPassword := c.password()
	if err := prepareContainer("/etc/futago", config.Default().DataDir); err != nil {
		return err
	}
	if !member.Exists(config.Default().DataDir) {
		if errPassword != nil {
			return errPassword
		}
		if err := c.create(e, password); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithCancel(e.Ctx)
	var completing sync.WaitGroup
	defer completing.Wait()
	defer cancel()
	completing.Go(func() {
		beside := &cli.Env{Ctx: ctx, Out: e.Out, Err: e.Err, Global: e.Global}
		err := errors.Join(c.addFirstAdmin(beside, password, errPassword), c.publish(beside))
		if err != nil && ctx.Err() == nil {
			e.Global.Logger().Error("the container's settings are not applied", "err", err)
		}
	})
	return (&ControllerCmd{Config: cli.DefaultConfig}).Run(e)
}

// password returns the first admin's, and hides it from the processes that this one starts.
func (c *containerManagerCmd) password() (string, error) {
	password := os.Getenv(passwordVariable)
	if err := os.Unsetenv(passwordVariable); err != nil {
		return "", err
	}
	if c.AdminPasswordFile != "" {
		text, err := cli.ReadFile(c.AdminPasswordFile)
		if err == nil {
			password, err = textfile.SecretLine(text)
		}
		if err != nil {
			return "", err
		}
	}
	if password == "" {
		return "", futago.Errorf(futago.CodeInvalid, "the first start needs a password").WithAction("set %s or %[1]s_FILE", passwordVariable)
	}
	return password, nil
}

// address returns the API's published address.
func (c *containerManagerCmd) address() string {
	if _, _, err := net.SplitHostPort(c.Host); err == nil {
		return c.Host
	}
	return net.JoinHostPort(cmp.Or(strings.Trim(c.Host, "[]"), "localhost"), "7700")
}

// create makes a single host.
func (c *containerManagerCmd) create(e *cli.Env, adminPassword string) error {
	if c.Name == "" {
		return futago.Errorf(futago.CodeInvalid, "the first start needs the cluster's name").WithAction("set FUTAGO_NAME")
	}
	_, err := password.HashPassword(e.Ctx, adminPassword)
	if err := cmp.Or(checkName(c.Admin), err); err != nil {
		return err
	}
	at, err := placeInContainer(c.address())
	if err != nil {
		return err
	}
	return (&InitCmd{Placement: at, Name: c.Name, Single: true}).Run(withoutOutput(e))
}

// placeInContainer writes the configuration, unless the user has provided one.
// The member link has a loopback address, so the container's own may change.
func placeInContainer(address string) (hostconfig.Placement, error) {
	at := hostconfig.Placement{Config: cli.DefaultConfig, Cluster: "127.0.0.1:7701", Address: address}
	if _, err := os.Stat(cli.DefaultConfig); err == nil {
		return at, nil
	}
	return at, hostconfig.SaveConfig(cli.DefaultConfig, containerConfig())
}

// withoutOutput is for a command whose next steps apply only to a real host.
func withoutOutput(e *cli.Env) *cli.Env {
	return &cli.Env{Ctx: e.Ctx, Out: io.Discard, Err: e.Err, Global: e.Global}
}

// containerConfig needs no privileges, and checks no network, because there is no other host to fail over to.
func containerConfig() config.Config {
	cfg := config.Default()
	cfg.Syslog.UDP, cfg.Syslog.TCP, cfg.SNMPTrap.UDP = ":5514", ":5514", ":1162"
	cfg.Controller.User = ""
	cfg.Timing.Profile = "vm"
	cfg.Health.Outside.Interval, cfg.Health.Interface.Interval = 0, 0
	return cfg
}

// addFirstAdmin creates the admin unless there is a user, so it never resets a password.
func (c *containerManagerCmd) addFirstAdmin(e *cli.Env, password string, errPassword error) error {
	key := cli.NewKey()
	return cli.Retry(e.Ctx, startTimeout, func() error {
		cl, err := e.Client()
		if err != nil {
			return err
		}
		defer cl.Close()
		var users []httpapi.UserView
		err = cl.Get(e.Ctx, "/api/v1/users", map[string][]string{"consistency": {"strong"}}, &users)
		if err != nil || len(users) > 0 {
			return err
		}
		if errPassword != nil {
			return errPassword
		}
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/users", key, accesscmd.UserRequest{Name: c.Admin, Role: "admin", Password: password}, nil)
	})
}

// publish gives the manager a changed address, and prints that of the console.
func (c *containerManagerCmd) publish(e *cli.Env) error {
	d, err := member.OpenShared(config.Default().DataDir)
	if err != nil {
		return err
	}
	published := d.Node().Members[d.Node().Member].API
	if err := d.Close(); err != nil {
		return err
	}
	if c.Host != "" && published != c.address() {
		published = c.address()
		err = (&recoverycmd.RecoverCmd{Config: cli.DefaultConfig, Address: published, Yes: true, Wait: startTimeout}).Run(e)
	}
	if err == nil {
		fmt.Fprintf(e.Out, "The console is at https://%s/\n", published)
	}
	return err
}

type containerRestoreCmd struct {
	File string `arg:"" help:"Backup file from futago backup." type:"existingfile" placeholder:"FILE"`
	recoverycmd.PassphraseFlag
	Yes bool `help:"Do not ask for confirmation."`
}

// Help shows an example.
func (*containerRestoreCmd) Help() string {
	return cli.Examples("podman run --rm -it -v futago:/data -v ./plant1.tar.gz:/backup:ro futago container restore /backup")
}

// Run fills the volume. The next start gives it the address in FUTAGO_HOST.
func (c *containerRestoreCmd) Run(e *cli.Env) error {
	if err := prepareContainer("/etc/futago", config.Default().DataDir); err != nil {
		return err
	}
	at, err := placeInContainer("localhost:7700")
	if err != nil {
		return err
	}
	restore := recoverycmd.RestoreCmd{
		File: c.File, Placement: at, PassphraseFlag: c.PassphraseFlag, Yes: c.Yes,
		NoFloating: true,
	} // a container cannot take one
	if err := restore.Run(withoutOutput(e)); err != nil {
		return err
	}
	_, err = fmt.Fprintln(e.Out, "The volume is restored. Start the container on it, and then run futago status in it.")
	return err
}

type containerWitnessCmd struct{}

// Help shows an example.
func (*containerWitnessCmd) Help() string {
	return cli.Examples(
		"podman run -d --name witness -v witness:/data -p 7702:7702 futago container witness",
		"podman exec witness futago witness invite --cluster plant1 --url https://nas.example:7702")
}

// Run serves until a signal ends it.
func (*containerWitnessCmd) Run(e *cli.Env) error {
	if err := prepareContainer(witnessData); err != nil {
		return err
	}
	return (&witnessRunCmd{witnessDir: witnessDir{witnessData}, Listen: witnessListen}).Run(e)
}

type containerHealthCmd struct{}

// Run checks the manager if the volume has one, and otherwise the witness.
func (*containerHealthCmd) Run(e *cli.Env) error {
	ctx, cancel := context.WithTimeout(e.Ctx, 5*time.Second)
	defer cancel()
	if !member.Exists(config.Default().DataDir) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", "127.0.0.1"+witnessListen)
		if err != nil {
			return errUnhealthy(err)
		}
		return conn.Close()
	}
	cl, err := e.Client()
	if err != nil {
		return errUnhealthy(err)
	}
	defer cl.Close()
	if err := cl.Get(ctx, "/readyz", nil, nil); err != nil {
		return errUnhealthy(err)
	}
	return nil
}

// errUnhealthy has no code, because Docker reserves exit codes above 1.
func errUnhealthy(cause error) error { return errors.New("unhealthy: " + cause.Error()) }
