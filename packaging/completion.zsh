#compdef matriarch
# Runs the generated bash completion, which is installed beside this file, through zsh's bashcompinit.

source "${functions_source[_matriarch]:A:h:h:h}/bash-completion/completions/matriarch"
unalias compopt # defined by that script; zsh has no such command, and the script skips it when it is absent
_bash_complete -o default -F _complete_matriarch
