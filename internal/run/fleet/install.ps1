# Installs, enrols and starts the Futago agent. The command of "futago token agent --install powershell"
# evaluates this with the token in $t, and with Get-Served, which returns a file as Latin-1 text.
$directory = Join-Path $(if ($env:ProgramW6432) { $env:ProgramW6432 } else { $env:ProgramFiles }) Futago
$program, $new = (Join-Path $directory futago.exe), (Join-Path $directory futago-new.exe)
$content = [Text.Encoding]::GetEncoding(28591).GetBytes((Get-Served futago-windows-amd64.exe))
try {
    $null = [IO.Directory]::CreateDirectory($directory)
    [IO.File]::WriteAllBytes($new, $content)
} catch {
    throw "Cannot write to $directory. Run PowerShell as an administrator. $_"
}
try {
    # The served program enrols, because an older one would do so a second time.
    $enrolled = @(& $new agent enrol $t)
    if ($LASTEXITCODE) { throw 'The enrolment failed.' }
    $enrolled -notmatch '^(Start it with|The running agent)'
    if (!(Test-Path $program)) { Copy-Item $new $program }
} finally {
    Remove-Item $new -ErrorAction Continue
}
if (!($enrolled -match 'is already') -or !((& $program agent status) -match '^Agent .* running since')) {
    $null = & $program agent install
    if ($LASTEXITCODE) { throw 'The service could not be installed.' }
}
for ($left = 60; ; Start-Sleep 1) {
    $status = & $program agent status
    if ($status -match '^Agent .* running since' -and $status -match '^Manager' -and !($status -match '^Error')) { break }
    if (!--$left) { throw "The agent is installed, but has not connected. Run: & '$program' agent check" }
}
$status -match '^(Agent|Manager|Serves)'
