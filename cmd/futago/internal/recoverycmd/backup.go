package recoverycmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/textfile"
)

// PassphraseFlag names the file with the passphrase of a backup's keys.
type PassphraseFlag struct {
	PassphraseFile string `help:"File with the passphrase that encrypts the cluster's keys; a terminal prompts for it if omitted." type:"existingfile" placeholder:"FILE"`
}

// read returns the passphrase, "" when there is none.
func (f PassphraseFlag) read(e *cli.Env, prompt string) (string, error) {
	if f.PassphraseFile != "" {
		file, err := f.load()
		if err != nil {
			return "", err
		}
		return f.parse(file)
	}
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		return "", nil
	}
	p, err := cli.Ask(e, prompt)
	return strings.TrimSpace(p), err
}

// readFor is read for an existing backup. Releases before 0.6.0 took a file's byte order mark
// for a part of the passphrase, so it returns that form if it opens the backup's keys.
func (f PassphraseFlag) readFor(e *cli.Env, r *backup.Reader, prompt string) (string, error) {
	if f.PassphraseFile == "" {
		return f.read(e, prompt)
	}
	file, err := f.load()
	if err != nil {
		return "", err
	}
	if textfile.TrimBOM(file) != string(file) {
		marked := strings.TrimSpace(string(file))
		if _, err := backup.OpenKeys(e.Ctx, marked, r.Manifest().ClusterID, r.Keys()); err == nil {
			return marked, nil
		}
	}
	return f.parse(file)
}

func (f PassphraseFlag) load() ([]byte, error) {
	file, err := os.ReadFile(f.PassphraseFile)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the passphrase cannot be read").Wrap(err)
	}
	return file, nil
}

func (f PassphraseFlag) parse(file []byte) (string, error) {
	p := strings.TrimSpace(textfile.TrimBOM(file))
	if p == "" || strings.ContainsAny(p, "\r\n") {
		return "", futago.Errorf(futago.CodeInvalid, "%s must contain exactly one line", f.PassphraseFile)
	}
	return p, nil
}

// lostWithoutKeys says what a restore without the cluster's keys costs.
const lostWithoutKeys = `A restore without the keys loses:
  - Every secret: the URLs and passwords of channels, shared credentials, and those of monitors, nodes, jobs, triggers,
    groups, destinations, directories, certificates, backup schedules and SNMPv3 users.
    Channels with a secret deliver NO NOTIFICATION until it is set again. futago status lists the objects.
  - The enrolment of every agent. No agent connects until it is enrolled again.
  - The CA. Clients need the new certificate.
  - Access to the witness or share, which needs a new invitation or its password.
`

type BackupCmd struct {
	File string `arg:"" help:"The file, or - for standard output." placeholder:"FILE"`
	PassphraseFlag
	Replace bool `help:"Replace an existing FILE once the new backup is complete."`
	NoKeys  bool `help:"Leave the cluster's keys out. A restore then loses every secret and agent."`
	Verify  bool `help:"Verify FILE and describe its contents, without creating a backup."`
}

// Help shows examples.
func (*BackupCmd) Help() string {
	return "The cluster keeps running. The file appears only when it is complete.\n\n" + cli.Examples(
		"futago backup /mnt/backup/plant1.tar.gz --passphrase-file /root/futago.pass",
		"futago backup /mnt/backup/plant1.tar.gz --verify",
		"futago backup - --passphrase-file /root/futago.pass | ssh elsewhere 'cat > plant1.tar.gz'",
	)
}

// Run makes or checks a backup.
func (c *BackupCmd) Run(e *cli.Env) error {
	if c.Verify {
		return c.verify(e)
	}
	if err := program.RefuseVerb(c.File); err != nil {
		return err
	}
	if _, err := os.Lstat(c.File); c.File != "-" && err == nil && !c.Replace {
		return futago.Errorf(futago.CodeConflict, "%s already exists", c.File).WithAction("choose another name, or give --replace")
	}
	passphrase, err := c.newPassphrase(e)
	if err != nil {
		return err
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	header := http.Header{}
	if passphrase != "" {
		header.Set("Futago-Passphrase", passphrase)
	}
	body, err := cl.Download(e.Ctx, "/api/v1/backup", header)
	if err != nil {
		return err
	}
	defer body.Close()
	var m backup.Manifest
	// What is written is checked at once, so that nothing else gets the name.
	fill := func(w io.Writer) (err error) {
		m, err = backup.Verify(io.TeeReader(body, io.MultiWriter(w, newProgress(e, 0))))
		return err
	}
	if c.File == "-" {
		return cmp.Or(fill(e.Out), c.checkKeys(passphrase))
	}
	if err := atomicfile.Fill(c.File, 0o600, fill); err != nil {
		return hostconfig.NoRoom(err, c.File)
	}
	return cmp.Or(e.Print(m, func(t *aligned.Writer) { showBackup(t, m) }), c.checkKeys(passphrase))
}

// newPassphrase returns "" if the keys are left out.
func (c *BackupCmd) newPassphrase(e *cli.Env) (string, error) {
	if c.NoKeys && c.PassphraseFile != "" {
		return "", futago.Errorf(futago.CodeInvalid, "--no-keys cannot be combined with --passphrase-file")
	}
	if c.NoKeys {
		return "", nil
	}
	passphrase, err := c.read(e, "Passphrase for the cluster's keys: ")
	if err == nil && passphrase != "" && c.PassphraseFile == "" {
		err = cli.AskAgain(e, passphrase)
	}
	return passphrase, err
}

// checkKeys fails a backup that lacks the keys unasked. It is written all the same, so that an unattended site has one.
func (c *BackupCmd) checkKeys(passphrase string) error {
	if passphrase != "" || c.NoKeys {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "the backup was written without the cluster's keys, so a restore would lose every secret and agent").
		WithAction("give --passphrase-file, or --no-keys to accept that")
}

func (c *BackupCmd) verify(e *cli.Env) error {
	f, r, err := openBackup(e, c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := r.Database(io.Discard); err != nil {
		return err
	}
	m, checked := r.Manifest(), "not checked; give --passphrase-file"
	if c.PassphraseFile != "" && len(r.Keys()) == 0 {
		return futago.Errorf(futago.CodeConflict, "the backup is complete, but has no keys for the passphrase to open").WithAction("create one with --passphrase-file")
	} else if c.PassphraseFile != "" {
		passphrase, err := c.readFor(e, r, "")
		if err == nil {
			_, err = backup.OpenKeys(e.Ctx, passphrase, m.ClusterID, r.Keys())
		}
		if checked = "opens the keys"; err != nil {
			return err
		}
	}
	return e.Print(m, func(t *aligned.Writer) {
		if showBackup(t, m); len(r.Keys()) > 0 {
			cli.Row(t, "Passphrase", checked)
		}
	})
}

// openBackup reads the head of a backup; reading on shows the progress.
func openBackup(e *cli.Env, path string) (*os.File, *backup.Reader, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, nil, futago.Errorf(futago.CodeNotFound, "the backup cannot be read").Wrap(err)
	}
	fi, err := f.Stat()
	if err == nil {
		var r *backup.Reader
		if r, err = backup.NewReader(io.TeeReader(f, newProgress(e, fi.Size()))); err == nil {
			return f, r, nil
		}
	}
	return nil, nil, errors.Join(err, f.Close())
}

func showBackup(t *aligned.Writer, m backup.Manifest) {
	cli.Row(t, "Backup of", fmt.Sprintf("cluster %s, complete", m.ClusterName))
	cli.Row(t, "Made", fmt.Sprintf("%s by manager %s, version %s", m.MadeAt.Local().Format(time.DateTime), m.MadeBy, m.Version))
	cli.Row(t, "Up to", fmt.Sprintf("entry %d, hash %.16s", m.Entry, m.Hash))
	if m.Oldest != nil && m.Newest != nil {
		cli.Row(t, "Events", fmt.Sprintf("%d to %d, from %s to %s", m.Oldest.ID, m.Newest.ID,
			m.Oldest.At.Local().Format(time.DateTime), m.Newest.At.Local().Format(time.DateTime)))
	} else {
		cli.Row(t, "Events", "none")
	}
	var users []string
	for _, u := range m.Users {
		users = append(users, fmt.Sprintf("%s (%s)", u.Name, u.Role))
	}
	cli.Row(t, "Users", strings.Join(users, ", "))
	cli.Row(t, "Database", cli.Size(uint64(m.DatabaseBytes)))
	if m.Keys {
		cli.Row(t, "Keys", "the cluster's, sealed with the passphrase")
	} else {
		cli.Row(t, "Keys", "none: a restore loses all secrets and the enrolment of agents")
	}
}

// progress counts what is written to it, and shows that at a terminal.
type progress struct {
	to          io.Writer // nil when nobody looks
	done, total int64     // bytes; total is 0 when it is not known
	shown       time.Time
}

func newProgress(e *cli.Env, total int64) *progress {
	p := &progress{total: total, shown: time.Now()}
	if f, ok := e.Err.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		p.to = f
	}
	return p
}

// Write implements [io.Writer].
func (p *progress) Write(b []byte) (int, error) {
	p.done += int64(len(b))
	if p.to != nil && time.Since(p.shown) > time.Second {
		p.shown = time.Now()
		of := ""
		if p.total > 0 {
			of = " of " + cli.Size(uint64(p.total))
		}
		fmt.Fprintf(p.to, "\r%s%s \r", cli.Size(uint64(p.done)), of)
	}
	return len(b), nil
}
