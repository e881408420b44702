# Succeeds if a command can outlive its SSH session on this host.
# shellcheck shell=sh
for tool in cat dd head mkfifo mv tail wc; do
	command -v $tool || exit
done
setsid -f true && [ -d /proc/$$/fd ] && [ -w /var/tmp ] || exit

# Both streams must fit, in KiB.
df -Pk /var/tmp | { read -r _ && read -r _ _ _ free _ && [ "$free" -gt 131072 ]; } || exit

# logind may end all processes of a session with it. If it cannot be asked, assume that it does.
[ -z "$XDG_SESSION_ID" ] ||
	[ "$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager KillUserProcesses)" = 'b false' ]
