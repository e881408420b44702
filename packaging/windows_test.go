package packaging

import "testing"

const windowsInstall = `
	m node set win1 --host win1 --address $ADDRESS
	echo none >notices && "$SOURCE/packaging/msi.sh" new.exe notices 0.3.0 agent.msi
	not wine msiexec /i agent.msi /qn TOKEN=fga1.wrong

	: files of another user are refused
	folder=$C/ProgramData/Futago
	for planted in "$folder" "$folder/agent.toml" "$folder/agent"; do
		chown nobody "$planted"
		says 'not to the administrators' wine new.exe agent enrol fga1.wrong
		says 'not to the administrators' wine new.exe agent install
		chown "$(id -un)" "$planted"
	done

	wine msiexec /i agent.msi /qn "TOKEN=$(m token agent)"
	await says win1 m nodes windows
`

const windowsSession = `
	futago() { wine 'C:\Program Files\Futago\futago.exe' "$@"; }
	check() { m monitor test - <<<"{name: t, on: win1, $1}"; }

	: jobs
	m jobs set - <<<'{id: u, variables: [{name: F, value: May report.txt}], jobs: [{id: j, on: win1, run: {command: "echo {{F}} >>C:\\out.txt"}}]}'
	m jobs run u --wait
	grep 'May report.txt' "$C/out.txt"
	m run win1 --user "$(id -un)" -- echo
	says 'user of the agent' m run win1 --user 'CORP\other' -- echo

	: checks
	not says neither m monitor add windows-host win1
	await says 'C: .*free_bytes' check 'windows_resource: {type: disk}'
	await says 'windows-memory .*used_percent' m monitor status --on win1
	await says 'ok .*running=1' check 'windows_service: {name: FUTAGO-agent}'
	await says 'critical .*Spooler is Stopped' check 'windows_service: {name: Spooler}'
	await says 'critical .*does not exist' check 'windows_service: {name: none}'
	await says 'futago-agent +ok' check 'windows_service: {}'
	await says 'ok .*value=[1-9]' check "windows_counter: {path: '\System\System Up Time'}"
	await says 'unknown .*does not exist' check "windows_counter: {path: '\No\Such'}"
	await says 'ok .*count=1' check 'process: {name: Futago.EXE}'
	printf 'Gr\201\341e' >"$C/text.txt"
	await says 'Grüße' check "command: {run: [cmd, /c, 'type \"C:\text.txt\"']}"
	await says 'Grüße' check "command: {run: [cmd, /c, type, 'C:\text.txt']}"
	mkdir "$C/in" && echo 'Error 17' | iconv -t UTF-16 >"$C/in/App.LOG"
	await says 'Error 17' check "log: {path: 'C:\in\app.log', match: Error}"
	m jobs set - <<<"{id: f, jobs: [{id: j, on: win1, file: {path: 'C:\in\*.log'}}]}"
	timeout 120 "$MANAGER" --dir "$DATA_A" jobs run f --wait

	: an event log continues after a reinstallation, which keeps the service
	cp --remove-destination wevtutil.exe "$C/windows/system32"
	await says 'unknown .*could not be found' check 'event_log: {name: None}'
	echo earlier >"$C/System.txt"
	m monitor set - <<<'{name: system, on: win1, every: 2s, event_log: {name: System}}'
	await says 'events=0' m monitor status --on win1
	echo first >>"$C/System.txt"
	await says 'Disk 7: first' m events
	key='HKLM\System\CurrentControlSet\Services\futago-agent'
	wine reg add "$key" /v Site /d kept /f
	wine net stop futago-agent
	echo second >>"$C/System.txt"
	mkdir -p "$C/broken/lock" && cp "$C/ProgramData/Futago/agent/identity.json" "$C/broken"
	echo 'data_dir = "C:/broken"' >"$C/broken.toml"
	await says 'stopped immediately' futago agent install --config 'C:\broken.toml'
	futago agent install
	says kept wine reg query "$key"
	await says 'Disk 7: second' m events
	test "$(m events | grep -c 'Disk 7')" = 2

	touch "$C/Program Files/Futago/futago.exe.1.old"
	wine msiexec /x agent.msi /qn
	not test -e "$C/Program Files/Futago/futago.exe.1.old"
	await not wine reg query "$key"
`

// TestWindowsAgent installs the MSI, and runs the agent as a service under Wine.
func TestWindowsAgent(t *testing.T) {
	s := newSite(t, "win1")
	s.startWine("win1")
	shell(t, `CGO_ENABLED=0 GOOS=windows go build -o "$OUT" ./packaging/testdata/wevtutil`, "OUT="+s.Scratch("wevtutil.exe"))
	s.on("win1", windowsInstall)
	s.on("win1", windowsSession)
}
