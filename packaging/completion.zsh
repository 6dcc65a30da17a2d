#compdef matriarch
# Runs the generated bash completion, which is installed beside this file, through zsh's bashcompinit.

source "${functions_source[_matriarch]:A:h:h:h}/bash-completion/completions/matriarch"
_bash_complete -o default -F _complete_matriarch
