/** Figures and tables for papers, as SVG, PDF and LaTeX. Begin with {@link laconic.research.figures.FigureFile}. */
package laconic.research.figures;
