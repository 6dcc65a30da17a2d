<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0">
  <id>tarball</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <fileSets>
    <!-- With the modes that the staged files have. -->
    <fileSet>
      <directory>${stage}</directory>
      <outputDirectory/>
    </fileSet>
  </fileSets>
</assembly>
