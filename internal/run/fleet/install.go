package fleet

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"strings"

	"github.com/futago/futago/internal/cluster/enrol"
)

// The scripts that the commands fetch once they have verified the manager.
var (
	//go:embed install.sh
	ShellScript []byte
	//go:embed install.ps1
	PowerShellScript []byte
)

// shellCommand trusts nothing that it downloads until the CA has its checksum. The token is in no process's arguments.
const shellCommand = `(t=@TOKEN; command -v curl >/dev/null || { echo 'Install curl first.' >&2; exit 1; }; c=$(mktemp) || exit; trap 'rm -f "$c"' EXIT; for u in @MANAGERS; do u=https://$u` + InstallPath + `;
curl -gfsSk -m 10 -o "$c" "$u/ca.pem" && echo "@CA  $c" | sha256sum -c --quiet && s=$(curl -gfsS --cacert "$c" "$u/install.sh") && { eval "$s"; exit; }; done;
echo 'No manager of this cluster answered.' >&2; exit 1)`

// powerShellCommand speaks TLS itself, because the web cmdlets of versions 5.1 and 7 share no way to trust one CA.
const powerShellCommand = `& { $ErrorActionPreference = 'Stop'; $t = '@TOKEN';
function Get-Served($name) { foreach ($m in @MANAGERS) { try { $u = [uri]('https://' + $m);
$s = [Net.Security.SslStream]::new([Net.Sockets.TcpClient]::new($u.DnsSafeHost, $u.Port).GetStream(), $false, { param($o, $leaf, $c)
$c.ChainPolicy.RevocationMode = 'NoCheck'; $c.ChainPolicy.VerificationFlags = 'AllowUnknownCertificateAuthority';
$c.Build($leaf) -and [Convert]::ToBase64String([Security.Cryptography.SHA256]::Create().ComputeHash(@($c.ChainElements)[-1].Certificate.RawData)) -ceq '@CA' });
$s.ReadTimeout = 60000; $s.AuthenticateAsClient($u.DnsSafeHost, $null, 'Tls12', $false);
$w = [IO.StreamWriter]::new($s); $w.WriteLine('GET ` + InstallPath + `/' + $name + ' HTTP/1.0'); $w.WriteLine(); $w.Flush();
$head, $body = [IO.StreamReader]::new($s, [Text.Encoding]::GetEncoding(28591)).ReadToEnd() -split '\r\n\r\n', 2; $s.Close();
if ($head -match ('(?s)^\S+ 200 .*Content-Length: ' + $body.Length + '\b')) { return $body }; throw $body.Substring(0, [Math]::Min(400, $body.Length))
} catch { Write-Warning ($m + ': ' + $_) } }; throw 'No manager of this cluster sent ' + $name };
Invoke-Expression (Get-Served install.ps1) }`

// Commands returns the lines that install and enrol an agent with a token. ca is in PEM.
func Commands(token string, ca []byte) (shell, powerShell string, _ error) {
	t, err := enrol.Parse(token)
	block, _ := pem.Decode(ca)
	if err != nil || block == nil {
		return "", "", cmp.Or(err, errors.New("the cluster has no CA"))
	}
	fill := func(command, separator, ca string) string {
		managers := "'" + strings.Join(t.Managers, "'"+separator+"'") + "'"
		return strings.NewReplacer("\n", " ", "@TOKEN", token, "@MANAGERS", managers, "@CA", ca).Replace(command)
	}
	fingerprint := sha256.Sum256(block.Bytes)
	return fill(shellCommand, " ", t.CASum), fill(powerShellCommand, ", ", base64.StdEncoding.EncodeToString(fingerprint[:])), nil
}
