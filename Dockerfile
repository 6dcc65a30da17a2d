# Runs the demo:
#   docker build -t matriarch-demo .
#   docker run --rm -it --init matriarch-demo
# The commands are tested in a Debian 13 root. No container engine has run this file.
FROM debian:13
WORKDIR /matriarch
COPY . .
RUN apt-get update && scripts/prerequisites.sh servers && ./matriarch --version
CMD ["./matriarch", "demo"]
